package io.fireweed.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.net.http.HttpHead;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A request to the JSON gateway. The first line of an input is the path below `/v3/`, the second a
/// header, and the rest the body, which arrives in two pieces.
public final class GatewayFuzzTarget implements FuzzTarget {
  private static final int MAX_BODY_BYTES = 2 << 20;

  @Override
  public List<byte[]> seeds() {
    return Stream.of(
            "kv/put\n"
                + "grpc-timeout 5S\n"
                + "{\"key\":\"YQ==\",\"value\":\"Yg\",\"lease\":\"7\",\"prev_kv\":true}",
            "kv/range\n"
                + "authorization a.1\n"
                + "{\"key\":\"AA==\",\"limit\":1e2,\"sort_order\":\"DESCEND\"}",
            """
            kv/txn
            grpc-metadata-hasleader true
            {"compare":[{"key":"YQ==","target":"MOD","mod_revision":-3}],
             "success":[{"request_txn":{"failure":[{"requestDeleteRange":{"key":null}}]}}]}\
            """,
            """
            watch
            user-agent curl
            {"create_request":{"key":"YQ==","filters":["NOPUT",1]}} {"progress_request":{}}\
            """,
            "lease/keepalive\naccept */*\n{\"ID\":1}{\"ID\":\"2\"} null",
            "auth/user/add\n\n"
                + "{\"name\":\"\\ud83d\\ude00\\n"
                + "\u00e9\",\"options\":{\"no_password\":true}}",
            "cluster/member/add\n\n{\"peerURLs\":[\"http://127.0.0.1:2380\"],\"other\":[{},1.5]}")
        .map(text -> text.getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public List<Reader> readers() {
    return List.of(GatewayFuzzTarget::read);
  }

  @Override
  public boolean isRefusal(Exception failure) {
    return failure instanceof BadJsonException;
  }

  private static void read(byte[] input) throws BadJsonException, InvalidProtocolBufferException {
    String[] lines = new String(input, StandardCharsets.ISO_8859_1).split("\n", 3);
    if (lines.length < 3) {
      throw new BadJsonException("the input lacks a body");
    }
    String path = GatewayPaths.ROOT + lines[0];
    Descriptor type =
        GatewayPaths.find(path)
            .map(MethodDescriptor::getInputType)
            .orElseThrow(() -> new BadJsonException("Not Found"));
    String[] header = (lines[1] + " ").split(" ", 2);
    HttpHead head =
        new HttpHead("POST", path, Map.of(), Map.of(header[0], List.of(header[1].strip())), "");
    CallHeaders.metadata(head);
    CallHeaders.options(head);
    for (String json : valuesIn(lines[2].getBytes(StandardCharsets.ISO_8859_1))) {
      JsonMessages.decode(JsonMessages.encode(json, type), type);
    }
  }

  private static List<String> valuesIn(byte[] body) throws BadJsonException {
    JsonValues values = new JsonValues(MAX_BODY_BYTES);
    List<String> all = new ArrayList<>(values.take(Arrays.copyOf(body, body.length / 2)));
    all.addAll(values.take(Arrays.copyOfRange(body, body.length / 2, body.length)));
    all.addAll(values.end());
    return all;
  }
}
