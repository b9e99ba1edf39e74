package io.fireweed.recovery.kubeadm;

import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import io.fireweed.net.tls.CertificateTrust;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds out whether a static pod runs, from its processes and its port, without asking the kubelet
/// or the container runtime.
record PodSigns(StaticPod pod) {
  private static final Path PROC = Path.of("/proc");
  private static final int MAX_WORDS_BYTES = 1 << 18;
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  /// {@return a description of the pod's process, or else of its open port} The port is needed
  /// because Fireweed may run in a container that cannot see other processes.
  Optional<String> findRunning() throws IOException {
    return findProcess(_ -> true)
        .or(() -> pod.findProbed().filter(PodSigns::isOpen).map(uri -> "port " + uri.getPort()));
  }

  /// {@return whether the pod's process lacks a flag that the manifest has now, and so has not been
  /// restarted yet}
  boolean isOutdated() throws IOException {
    return findProcess(words -> !words.containsAll(pod.words().subList(1, pod.words().size())))
        .isPresent();
  }

  private Optional<String> findProcess(Predicate<List<String>> byWords) throws IOException {
    Optional<Path> network = networkOf(PROC.resolve("self"));
    try (Stream<Path> processes = Files.list(PROC)) {
      return processes
          .filter(process -> String.valueOf(process.getFileName()).matches("\\d{1,9}"))
          .filter(process -> byWords.and(this::belongsToPod).test(wordsOf(process)))
          // The control planes of tenants may run the same programs on this machine, but in other
          // network namespaces.
          .filter(process -> networkOf(process).isEmpty() || networkOf(process).equals(network))
          .map(process -> "process " + process.getFileName())
          .findFirst();
    }
  }

  /// etcd is recognized by its name and data directory instead of its program, because the machine
  /// may run a second etcd, and Fireweed's etcd runs as `java`.
  private boolean belongsToPod(List<String> words) {
    List<String> marks =
        pod.words().stream()
            .filter(word -> word.startsWith("--name=") || word.startsWith("--data-dir="))
            .toList();
    return pod.name().equals(Component.ETCD.podName())
        ? marks.size() == 2 && words.containsAll(marks)
        : programOf(words.getFirst()).equals(programOf(pod.words().getFirst()));
  }

  private static String programOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static List<String> wordsOf(Path process) {
    try (InputStream in = Files.newInputStream(process.resolve("cmdline"))) {
      return List.of(
          new String(in.readNBytes(MAX_WORDS_BYTES), StandardCharsets.UTF_8).split("\0", -1));
    } catch (IOException gone) {
      return List.of("");
    }
  }

  private static Optional<Path> networkOf(Path process) {
    try {
      return Optional.of(Files.readSymbolicLink(process.resolve("ns/net")));
    } catch (IOException hidden) {
      return Optional.empty();
    }
  }

  private static boolean isOpen(URI uri) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(uri.getHost(), uri.getPort()), (int) ANSWER_LIMIT.toMillis());
      return true;
    } catch (IOException closed) {
      return false;
    }
  }

  /// {@return whether the pod passes `/readyz`} A pod also counts as ready if it demands a login
  /// (401), or is too old to have that endpoint (404).
  boolean isReady() throws IOException {
    Optional<URI> probed = pod.findProbed();
    if (probed.isEmpty()) {
      return findRunning().isPresent();
    }
    // Like the kubelet's probe, this accepts any certificate. That is safe, because the request has
    // no secret and only the status code is read.
    try (HttpClient client =
        HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .sslContext(CertificateTrust.inAnybody().context(List.of()))
            .connectTimeout(ANSWER_LIMIT)
            .build()) {
      HttpRequest request =
          HttpRequest.newBuilder(probed.get().resolve("/readyz")).timeout(ANSWER_LIMIT).build();
      return Set.of(200, 401, 404)
          .contains(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
    } catch (IOException | GeneralSecurityException silent) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + pod.name());
    }
  }
}
