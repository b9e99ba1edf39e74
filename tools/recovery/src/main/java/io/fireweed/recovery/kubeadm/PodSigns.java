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

/// What shows that a static pod runs, without asking the kubelet or its runtime.
record PodSigns(StaticPod pod) {
  private static final Path PROC = Path.of("/proc");
  private static final int MAX_WORDS_BYTES = 1 << 18;
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  /// {@return a process of it, or its port} A container may not see the processes of others.
  Optional<String> findRunning() throws IOException {
    return findProcess(_ -> true)
        .or(() -> pod.findProbed().filter(PodSigns::isOpen).map(uri -> "port " + uri.getPort()));
  }

  /// {@return whether a process of it has other flags than the manifest has now}
  boolean isOutdated() throws IOException {
    return findProcess(words -> !words.containsAll(pod.words().subList(1, pod.words().size())))
        .isPresent();
  }

  private Optional<String> findProcess(Predicate<List<String>> byWords) throws IOException {
    Optional<Path> network = networkOf(PROC.resolve("self"));
    try (Stream<Path> processes = Files.list(PROC)) {
      return processes
          .filter(process -> String.valueOf(process.getFileName()).matches("\\d{1,9}"))
          .filter(process -> byWords.and(this::isOwn).test(wordsOf(process)))
          // Control planes of tenants run the same programs, in networks of their own.
          .filter(process -> networkOf(process).isEmpty() || networkOf(process).equals(network))
          .map(process -> "process " + process.getFileName())
          .findFirst();
    }
  }

  /// A machine may have another etcd, and ours runs as `java`.
  private boolean isOwn(List<String> words) {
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

  /// {@return whether it passes `/readyz`, lets no stranger ask, or is too old to have that}
  boolean isReady() throws IOException {
    Optional<URI> probed = pod.findProbed();
    if (probed.isEmpty()) {
      return findRunning().isPresent();
    }
    // As for the kubelet's probe, nothing is sent or believed that would need a certificate.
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
