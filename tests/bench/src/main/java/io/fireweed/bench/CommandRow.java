package io.fireweed.bench;

import java.util.List;

/// One job of [CommandsBench], as scripts for [Machines#shell]. They use the variables of
/// [CommandInputs] and the functions of [#FUNCTIONS].
///
/// @param name by which the arguments choose it
/// @param before makes the state in which each way begins; it is not timed
/// @param ours the job with Fireweed
/// @param byHand the same with Go's tools, or empty if they cannot do it
/// @param check fails unless the job was done; it finds the output of either way in `answer`
record CommandRow(String name, String before, String ours, String byHand, String check) {
  /// `fetch` and `stash` depend on the place of the backups, and `PAST_*` are free addresses.
  static final String FUNCTIONS =
      """
      . ./inputs/facts
      set -o pipefail
      fw() { measured "$FIREWEED" "$@" -c m1.yaml; }
      unpack() {
        fetch
        "$ETCDUTL" snapshot restore by-hand.db --data-dir out --name past \\
          --initial-cluster past=$PAST_PEER --initial-advertise-peer-urls $PAST_PEER >past.log 2>&1
      }
      revive() {
        unpack
        "$ETCD" --name past --data-dir out --listen-peer-urls $PAST_PEER --quota-backend-bytes 8000000000 \\
          --listen-client-urls $PAST --advertise-client-urls $PAST >past.log 2>&1 &
        echo $! >m0.pid
        await $! grep -q 'ready to serve client requests' past.log
      }
      await() { until "${@:2}"; do kill -0 $1; sleep 0.05; done; }
      end() { kill -9 $1; wait $1 2>/dev/null || :; }
      past() { "$ETCDCTL" --endpoints $PAST --command-timeout 1m "$@"; }
      has() { ctl get $1 --keys-only | grep . >/dev/null; }
      seal() {
        zstd | age -r $(grep -o 'age1[a-z0-9]*' inputs/encryption) >saved
        stash
      }
      pack() { ctl snapshot save by-hand.db; seal <by-hand.db; }
      """;

  /// Removes what a job has left.
  static final String TIDY =
      """
      if test -e m0.pid; then
        pid=$(cat m0.pid); rm m0.pid; kill -9 $pid || :
        while grep -qs '^State:.[^Z]' /proc/$pid/task/*/status; do sleep 0.1; done
      fi
      rm -rf out by-hand.db saved past.* *.undo answer\
      """;

  /// Writes the configuration of a cluster that has no backups yet.
  private static final String NEW_CLUSTER =
      "sed \"s/name: bench/name: new-$RANDOM$RANDOM/\" m1.yaml >new.yaml";

  /// Those that read come first, since the others change the cluster or the backups.
  static final List<CommandRow> ALL =
      List.of(
          reading("get", "fw get @latest /bench/quiet", "past get /bench/quiet", "first"),
          reading(
              "ls",
              "fw ls @latest -n team-7",
              "past get --prefix /registry/ --keys-only | grep /team-7/",
              "team-7"),
          alone(
              "export",
              "fw export @latest --prefix /registry/example.org/widgets/team-7/",
              "Widget"),
          reading("log", "fw log @latest /bench/quiet", "past get /bench/quiet", "first"),
          reading(
              "diff",
              "fw diff @rev:$EARLIER @rev:$BEFORE /bench/pair/",
              comparing("/bench/pair/"),
              "second"),
          reading("diff-all", "fw diff @rev:$EARLIER @rev:$BEFORE", comparing("/"), "second"),
          reading(
              "serve",
              """
              fw serve @latest --listen unix:past.sock >past.log 2>&1 &
              await $! grep -q 'etcdctl --endpoints' past.log
              PAST=unix://$PWD/past.sock past get /bench/quiet
              kill -9 $(cat m1.measured); wait\
              """,
              "past get /bench/quiet",
              "first"),
          reading(
              "drill", "fw drill @latest --etcd \"$ETCD\"", "past get --prefix '' --limit 1", "."),
          new CommandRow(
              "restore",
              "",
              "fw restore @latest --members past=$PAST_PEER --output-dir out",
              "unpack",
              "find out -name db | grep ."),
          new CommandRow("extract", "", "fw extract @latest -o out", "", "test -s out"),
          alone("verify", "fw verify \"$REPO\"", "."),
          alone("points", "fw points", "bench"),
          alone("changes", "fw changes --deleted", "/gone/"),
          alone("usage", "fw usage", "/registry/"),
          new CommandRow("copy", "", "fw copy \"$REPO\" out", "", "test -d out/bench"),
          new CommandRow(
              "backup", "fw backup; ctl put /bench/new key", "fw backup", "pack", "true"),
          new CommandRow(
              "first-backup",
              NEW_CLUSTER,
              "measured \"$FIREWEED\" backup -c new.yaml",
              "pack",
              "true"),
          new CommandRow("save", "", "fw save saved", "ctl snapshot save saved", "test -s saved"),
          new CommandRow(
              "import",
              NEW_CLUSTER,
              "measured \"$FIREWEED\" import inputs/snapshot.db \"$REPO\" -c new.yaml",
              "seal <inputs/snapshot.db",
              "true"),
          new CommandRow(
              "put-back",
              "ctl del $LAST_GONE",
              "fw put-back @rev:$BEFORE --key $LAST_GONE --confirm",
              "revive; ctl put $LAST_GONE $(past get $LAST_GONE --print-value-only)",
              "has $LAST_GONE"),
          new CommandRow(
              "put-back-all",
              "ctl del --prefix /gone/",
              "fw put-back @rev:$BEFORE --prefix /gone/ --confirm",
              """
              revive
              "$ETCDCTL" --endpoints $PAST make-mirror --prefix /gone/ $ENDPOINTS &
              until has $LAST_GONE; do kill -0 $!; sleep 0.5; done
              end $!\
              """,
              "ctl get --prefix /gone/ --limit 1 -w json | grep \"\\\"count\\\":$GONE\\\\b\""),
          new CommandRow(
              "expire",
              "fw save \"$REPO\"",
              "fw expire \"$REPO\" --cluster bench --keep-last 1 --now --confirm",
              "",
              "true"));

  /// @param question what to ask an etcd that was restored by hand
  private static CommandRow reading(String name, String ours, String question, String answer) {
    return new CommandRow(name, "", ours, "revive; " + question, "grep -q " + answer + " answer");
  }

  private static CommandRow alone(String name, String ours, String answer) {
    return new CommandRow(name, "", ours, "", "grep -q " + answer + " answer");
  }

  private static String comparing(String prefix) {
    return "diff -a <(past get --prefix %s --rev $EARLIER) <(past get --prefix %<s) || :"
        .formatted(prefix);
  }
}
