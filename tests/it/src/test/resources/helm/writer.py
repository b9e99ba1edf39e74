"""A client of the Service whose address is in the file `service`.

writer.py write     puts ten keys a second, and adds "KEY REVISION MILLIS" to `acknowledged` for each
writer.py missing   prints the lines of `acknowledged` whose keys the cluster lacks
"""
import base64
import http.client
import json
import ssl
import sys
import time
from pathlib import Path


def encode(text):
    return base64.b64encode(text.encode()).decode()


class Session:
    def __init__(self):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname = False
        tls.load_verify_locations("ca.crt")
        tls.load_cert_chain("tls.crt", "tls.key")
        self.connection = http.client.HTTPSConnection(Path("service").read_text(), 2379, timeout=3, context=tls)
        self.headers = {}
        login = self.call("auth/authenticate", name="root", password=Path("password").read_text())
        self.headers = {"Authorization": login["token"]}

    def call(self, path, **request):
        self.connection.request("POST", "/v3/" + path, json.dumps(request), self.headers)
        answer = self.connection.getresponse()
        if answer.status != 200:
            raise OSError(answer.read())
        return json.load(answer)


def write():
    session = None
    with open("acknowledged", "a", buffering=1) as log:
        for _ in range(72_000):
            key = f"/written/{time.time_ns()}"
            try:
                session = session or Session()
                revision = session.call("kv/put", key=encode(key), value=encode(key))["header"]["revision"]
                log.write(f"{key} {revision} {time.time_ns() // 1_000_000}\n")
                time.sleep(0.1)
            except (OSError, http.client.HTTPException):
                session = None
                time.sleep(0.5)


def missing():
    lines = Path("acknowledged").read_text().splitlines()
    rows = Session().call("kv/range", key=encode("/written/"), range_end=encode("/written0")).get("kvs", [])
    present = {row["key"] for row in rows if row["value"] == row["key"]}
    for line in lines:
        if encode(line.split()[0]) not in present:
            print(line)


{"write": write, "missing": missing}[sys.argv[1]]()
