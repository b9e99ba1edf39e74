# Backups of etcd. Beside a running etcd, this command writes the settings for you:
#
#     fireweed init REPO --discover --enable --output recovery-kit.txt
#
# Otherwise remove the # before repository, cluster and keep, fill them in, and run:
#
#     fireweed init --output recovery-kit.txt
#     systemctl enable --now fireweed-agent
#     fireweed status
#
# For a run every 30 s in place of the agent, enable fireweed-backup.timer.
#
# Paths start at this folder. ${NAME} is a variable, for the units from /etc/default/fireweed.
# The manual: docs/backup/setup.md and docs/reference/configuration.md in /usr/share/doc/fireweed

# Or s3://bucket/prefix, azblob://container/prefix, rclone:remote:path.
#repository: file:/mnt/backup/etcd

# The name is a folder of the repository: the same on each machine, another for each cluster.
#cluster:
#  name: prod
#  endpoints: [http://127.0.0.1:2379]
#  # tls: {cacert: ca.crt, cert: client.crt, key: client.key}
#  # user: root
#  # password-file: password.txt

# How often the agent stores new revisions, and how often there is a segment (with the timer, change
# fireweed-backup.timer too) and a full snapshot.
#backup: {tick: 500ms, every: 30s, full: 6h}

# Where the agent serves /metrics and /healthz, and whom it calls.
#listen: 127.0.0.1:9479
#notify: {webhook: "https://chat.example.org/hooks/secret", heartbeat: "https://ping.example.org/secret"}

# Every moment of a week stays, and one full snapshot for each of four weeks. Without it, all stay.
#keep: {within: 7d, weekly: 4}

# This machine's member, for fireweed node and the guard: see docs/restore/prepare.md.
#member: {name: m1, data-dir: /var/lib/etcd/default, start: systemctl start etcd, stop: systemctl stop etcd}

# The way into the store.
#rclone-conf: rclone.conf
#environment:
#  AWS_ACCESS_KEY_ID: ...
#  AWS_SECRET_ACCESS_KEY: ...

# fireweed init adds the keys for writing below. Only the recovery kit can decrypt the backups.
