package io.fireweed.it.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;

/// A client on the node that writes through a Service all the time, and records what was
/// acknowledged.
record RecordedWrites(Namespace namespace) {
  private static final String WRITER = "python3 /mnt/helm/writer.py";

  record Write(String key, long revision, long millis) {}

  void start(String service) {
    namespace.run(
        "kubectl get service %s -o jsonpath={.spec.clusterIP} >service; touch acknowledged forgiven; systemd-run --same-dir --unit writer-%s %s write"
            .formatted(service, namespace.name(), WRITER));
    awaitNext();
  }

  void stop() {
    namespace.run("systemctl stop writer-" + namespace.name());
  }

  /// {@return a write that was acknowledged after this call began}
  Write awaitNext() {
    String count = namespace.run("wc -l <acknowledged");
    return parse(namespace.await("tail -n +$((" + count + " + 2)) acknowledged | grep ."))
        .getLast();
  }

  void awaitMore(int count) {
    long goal = Long.parseLong(namespace.run("wc -l <acknowledged")) + count;
    namespace.await("test $(wc -l <acknowledged) -ge " + goal);
  }

  /// {@return a new write, once the agent in a pod says that the repository has it}
  Write awaitStored(String pod) {
    Write write = awaitNext();
    String address = namespace.run("kubectl get pod " + pod + " -o jsonpath={.status.podIP}");
    namespace.await(
        "curl -sf %s:9479/metrics | awk '/revision.*point=\"stored\"/ && $NF >= %d' | grep ."
            .formatted(address, write.revision()));
    return write;
  }

  /// The cluster accepts writes, and has all that it has ever acknowledged.
  void requireAll() {
    assertThat(missing()).isEmpty();
  }

  /// {@return the writes that are missing, which must all be later than `kept`} Further checks
  /// ignore them.
  List<Write> forgiveAfter(Write kept) {
    List<Write> lost = missing();
    assertThat(lost).allMatch(write -> write.revision() > kept.revision());
    namespace.run("cp missing forgiven");
    IO.println(
        "lost %d writes, which span %d ms"
            .formatted(
                lost.size(),
                lost.isEmpty() ? 0 : lost.getLast().millis() - lost.getFirst().millis()));
    return lost;
  }

  long longestPauseMillis(Write since) {
    List<Write> writes = parse(namespace.run("awk '$3 >= " + since.millis() + "' acknowledged"));
    return IntStream.range(1, writes.size())
        .mapToLong(i -> writes.get(i).millis() - writes.get(i - 1).millis())
        .max()
        .orElseThrow();
  }

  private List<Write> missing() {
    awaitNext();
    return parse(namespace.await(WRITER + " missing >missing; comm -23 missing forgiven"));
  }

  private static List<Write> parse(String lines) {
    return lines
        .lines()
        .map(line -> line.split(" ", 3))
        .map(words -> new Write(words[0], Long.parseLong(words[1]), Long.parseLong(words[2])))
        .toList();
  }
}
