package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Asked;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lists that jump over names.
@Tag("stores")
class SkippingTest {
  private static final int PAGE = 10;
  private static final List<String> NAMES =
      IntStream.range(100, 300).mapToObj(i -> "f/" + i).toList();
  private static final Skipping MIDDLE =
      (_, file) ->
          Optional.of("284~").filter(end -> file.compareTo("103") >= 0 && file.compareTo(end) < 0);
  private static final List<String> NEEDED =
      NAMES.stream().filter(name -> MIDDLE.findEnd(name).isEmpty()).toList();

  private static String parameter(Asked asked, String name) {
    Matcher value = Pattern.compile(name + "=([^&]*)").matcher(asked.target());
    return value.find() ? URLDecoder.decode(value.group(1), StandardCharsets.UTF_8) : "";
  }

  private static Reply page(List<String> names, Asked asked, String startAfter) {
    String token = parameter(asked, "continuation-token");
    int first =
        token.isEmpty()
            ? (int)
                names.stream().takeWhile(name -> ("p/" + name).compareTo(startAfter) <= 0).count()
            : Integer.parseInt(token);
    return Reply.xml(
        "<ListBucketResult><IsTruncated>%b</IsTruncated><NextContinuationToken>%d</NextContinuationToken>%s</ListBucketResult>"
            .formatted(
                first + PAGE < names.size(),
                first + PAGE,
                names.stream()
                    .skip(first)
                    .limit(PAGE)
                    .map(name -> "<Contents><Key>p/" + name + "</Key><Size>1</Size></Contents>")
                    .collect(Collectors.joining())));
  }

  private static List<String> listed(PlayedServer server) throws IOException {
    try (ObjectStore store = Stores.open(server.location("s3"), PlayedServer.keys())) {
      return store.list("", MIDDLE).stream().map(ObjectStore.Entry::name).toList();
    }
  }

  @Test
  void s3IsNotAskedForTheSkippedPages() throws IOException {
    try (PlayedServer server =
        new PlayedServer(asked -> page(NAMES, asked, parameter(asked, "start-after")))) {
      assertThat(listed(server)).isEqualTo(NEEDED);
      assertThat(server.asked).hasSize(3);
    }
  }

  @Test
  void aServerThatCannotJumpIsAskedForEverything() throws IOException {
    try (PlayedServer server = new PlayedServer(asked -> page(NAMES, asked, ""))) {
      assertThat(listed(server)).isEqualTo(NAMES);
    }
  }

  @Test
  void aServerWithAnotherOrderIsNotAskedToJump() throws IOException {
    try (PlayedServer server = new PlayedServer(asked -> page(NAMES.reversed(), asked, ""))) {
      assertThat(listed(server)).isEqualTo(NEEDED);
      assertThat(server.asked).noneMatch(asked -> asked.target().contains("start-after"));
    }
  }

  @Test
  void aDirectoryDropsWhatALaterNameMakesNeedless(@TempDir Path folder) throws IOException {
    Files.createDirectory(folder.resolve("f"));
    for (String name : NAMES) {
      Files.createFile(folder.resolve(name));
    }
    TreeSet<String> seen = new TreeSet<>();
    Skipping allButTheLast =
        (path, file) -> {
          if (path.isEmpty()) {
            return Optional.empty();
          }
          seen.add(file);
          return Optional.of(file + "~").filter(_ -> !file.equals(seen.last()));
        };

    try (ObjectStore store = Stores.open(folder.toString(), Map.of())) {
      assertThat(store.list("", allButTheLast))
          .extracting(ObjectStore.Entry::name)
          .containsExactly(NAMES.getLast());
    }
  }
}
