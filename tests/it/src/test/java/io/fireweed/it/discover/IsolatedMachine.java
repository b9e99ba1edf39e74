package io.fireweed.it.discover;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.JavaTraces;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.text.ShellWord;
import io.fireweed.it.kubeadm.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A machine with its own processes and network, a user `etcd`, and an empty `/etc`, `/var/lib`,
/// `/run`, `/mnt` and `/usr/lib/systemd`. `/mnt/backup` is a file system of its own.
///
/// Its `systemctl` is a stand-in. It runs a unit file, or else the script `/run/UNIT.sh`, and
/// covers that process's entry in `/proc` with the control group that systemd would give it. Its
/// properties are named as in org.freedesktop.systemd1(5). It needs no `daemon-reload`.
final class IsolatedMachine implements AutoCloseable {
  private static final String SYSTEMCTL =
      """
      #!/bin/sh
      for unit; do :; done; unit=${unit%.service}
      places="/etc/systemd/system/$unit.service /usr/lib/systemd/system/$unit.service"
      file=$(grep -ls ^ExecStart= $places | head -n 1)
      drops=$(for place in $places; do ls $place.d/*.conf 2>/dev/null; done)
      setting() { sed -n "s/^$1=//p" $file $drops; }
      properties() {
        echo MainPID=$(cat /run/$unit.pid 2>/dev/null || echo 0)
        echo FragmentPath=$file; echo DropInPaths=$drops; echo DynamicUser=no
        if [ -z "$file" ]; then
          sed -n 's/^[.] \\(.*\\)/EnvironmentFiles=\\1 (ignore_errors=yes)/p' /run/$unit.sh
          return
        fi
        for name in ExecStartPre ExecStart ExecStopPost; do
          setting $name | while read -r words; do
            echo "$name={ path=${words%% *} ; argv[]=$words ; ignore_errors=no ; pid=0 }"
          done
        done
        echo Environment=$(setting Environment)
        setting EnvironmentFile | sed 's/^-\\(.*\\)/EnvironmentFiles=\\1 (ignore_errors=yes)/'
        for name in User Group RootDirectory; do echo $name=$(setting $name | tail -n 1); done
      }
      case $1 in
      start)
        flock -n /run/$unit.lock true || exit 0
        if [ -n "$file" ]; then
          user=$(setting User | tail -n 1); group=$(id -g ${user:=root}) || exit 1
          { echo 'set -a; cd /'; setting Environment
            setting EnvironmentFile | sed 's/^-\\(.*\\)/[ ! -e \\1 ] || . \\1/'
            echo "exec setpriv --reuid $user --regid $group --init-groups $(setting ExecStart)"
          } >/run/$unit.sh
        fi
        env -i PATH="$PATH" flock -n -F /run/$unit.lock sh /run/$unit.sh \\
          >>/run/$unit.log 2>&1 </dev/null &
        echo $! >/run/$unit.pid
        echo 0::/system.slice/$unit.service >/run/$unit.cgroup
        mount --bind /run/$unit.cgroup /proc/$!/cgroup ;;
      stop)
        flock -n /run/$unit.lock true || kill -9 $(cat /run/$unit.pid)
        flock -w 120 /run/$unit.lock true ;;
      show)
        properties | grep -E "^($(printf '%s\\n' "$@" | grep '^[A-Z]' | paste -sd '|'))=" ;;
      enable) touch /run/$unit.enabled ;;
      is-*) test -e /run/$unit.enabled ;;
      esac
      """;

  private final Path folder;
  private final String path;
  private final Namespaces namespaces;

  IsolatedMachine(Path folder, EtcdPrograms programs) throws IOException {
    this.folder = folder;
    this.path = "/run/bin:" + ShellWord.of(programs.etcd().getParent()) + ":$PATH";
    assumeTrue(
        ProgramRun.of(
                    List.of(
                        "sh",
                        "-c",
                        "test -d /usr/lib/systemd && unshare --net --mount --pid --fork --mount-proc sh -ec 'ip link set lo up; mount --bind /etc/passwd /proc/1/cgroup'"),
                    Map.of(),
                    Namespaces.PATIENCE)
                .exitCode()
            == 0,
        "no namespaces here");
    write("/run/bin/systemctl", SYSTEMCTL);
    write(
        "/run/bin/fireweed",
        "#!/bin/sh\nexec %s -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp %s %s \"$@\"\n"
            .formatted(
                OwnJvm.command().stream().map(ShellWord::of).collect(Collectors.joining(" ")),
                ShellWord.of(OwnJvm.classPath()),
                Fireweed.class.getName()));
    write("/etc/machine-id", "first\n");
    write("/etc/hosts", "127.0.0.1 localhost\n");
    // A distribution's JDK keeps its settings in /etc.
    namespaces =
        new Namespaces(
            """
            cd %s; mkdir -p var/lib mnt/backup run/systemd/system usr/lib/systemd tmp
            chmod +x run/bin/*
            for kept in /etc/passwd /etc/group /etc/java*; do [ ! -e $kept ] || cp -a $kept etc; done
            sed -i /^etcd:/d etc/passwd etc/group
            echo etcd:x:61001:61002::/var/lib/etcd:/bin/false >>etc/passwd
            echo etcd:x:61002: >>etc/group
            ip link set lo up; hostname localhost
            for own in etc var/lib mnt run usr/lib/systemd; do mount -n --bind $own /$own; done
            mount -n -t tmpfs backups /mnt/backup
            """
                .formatted(ShellWord.of(folder)));
  }

  /// {@return where the test finds a file of this machine} Relative paths start at the folder in
  /// which its commands run.
  Path file(String path) {
    return folder.resolve(path.replaceFirst("^/", ""));
  }

  void write(String path, String text) throws IOException {
    Files.createDirectories(file(path).getParent());
    Files.writeString(file(path), text);
  }

  void install(Authority authority, String path) throws IOException {
    write(path, Files.readString(authority.certificateFile()));
  }

  void install(Authority.Identity identity, String certificate, String key) throws IOException {
    write(certificate, Files.readString(identity.certificateFile()));
    write(key, Files.readString(identity.keyFile()));
  }

  /// Starts a script that runs etcd, and waits until that serves.
  void startUnit(String unit, String script) throws IOException {
    write("/run/" + unit + ".sh", "set -a\n" + script + "\n");
    run("systemctl start " + unit);
    awaitServing(unit);
  }

  /// Starts a script that runs etcd in a network of its own, with the address `10.9.0.N`. This
  /// machine reaches it from `10.9.0.1`.
  void startContainer(String unit, int n, String script) throws IOException {
    run(
        """
        if ! ip link show bridge0; then
          ip link add name bridge0 type bridge; ip addr add 10.9.0.1/24 dev bridge0
          ip link set bridge0 up
        fi
        ip netns add %1$s; ip link add name veth%2$d type veth peer name eth0 netns %1$s
        ip link set veth%2$d master bridge0 up
        ip netns exec %1$s sh -ec 'ip addr add 10.9.0.%2$d/24 dev eth0; ip link set eth0 up; ip link set lo up'
        """
            .formatted(unit, n));
    write("/run/" + unit + ".sh", "exec nsenter --net=/run/netns/" + unit + " " + script + "\n");
    run("systemctl start " + unit);
  }

  void awaitServing(String unit) {
    Eventually.within(
        Duration.ofMinutes(2),
        () -> run("cat /run/" + unit + ".log").out(),
        () ->
            Pattern.compile("serving (insecure )?client")
                .matcher(Files.readString(file("/run/" + unit + ".log")))
                .find());
  }

  ProgramRun run(String script) {
    return attempt(script).requireSuccess();
  }

  ProgramRun attempt(String script) {
    ProgramRun run =
        ProgramRun.of(
            namespaces.entering("cd " + ShellWord.of(folder) + "; PATH=" + path + "; " + script),
            Map.of(
                "TMPDIR",
                file("tmp").toString(),
                "STATE_DIRECTORY",
                "/var/lib/fireweed",
                "ETCDCTL_COMMAND_TIMEOUT",
                "2m",
                "ETCDCTL_DIAL_TIMEOUT",
                "2m"),
            Namespaces.PATIENCE);
    JavaTraces.requireNone(script, run.err());
    return run;
  }

  @Override
  public void close() {
    namespaces.close();
  }
}
