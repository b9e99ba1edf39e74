package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Asked;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import io.fireweed.store.remote.Parts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Answers of S3 that are rare, or that look like a success and are none.
@Tag("stores")
@Tag("release")
class S3AnswersTest {
  private static final Reply COMPLETED =
      Reply.xml("<CompleteMultipartUploadResult><ETag>e</ETag></CompleteMultipartUploadResult>");

  @TempDir Path folder;

  /// The metadata by which the last upload in parts knows its object.
  private volatile String mark = "";

  private Reply upload(Asked asked, Reply completion, Reply head) {
    if (asked.target().endsWith("?uploads")) {
      mark = asked.header("x-amz-meta-upload");
      return Reply.xml(
          "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
    }
    return switch (asked.method()) {
      case "POST" -> completion;
      case "HEAD" -> head;
      default -> Reply.xml("").with("ETag", "t");
    };
  }

  private static Reply objectOf(String upload) {
    return Reply.xml("").with("x-amz-meta-upload", upload);
  }

  private static boolean isCompletion(Asked asked) {
    return asked.method().equals("POST") && asked.target().contains("uploadId");
  }

  private void putLarge(PlayedServer server) throws IOException {
    try (ObjectStore store = Stores.open(server.location("s3"), PlayedServer.keys())) {
      store.put("a", Files.write(folder.resolve("large"), new byte[Parts.BYTES + 1]));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "  \n ",
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n",
        "<CompleteMultipartUploadResult/>",
        "<Error><Code>InternalError</Code></Error>"
      })
  void aCompletionWithoutAResultIsAFailure(String body) throws IOException {
    try (PlayedServer server =
        new PlayedServer(asked -> upload(asked, Reply.xml(body), Reply.error(404, "NoSuchKey")))) {
      assertThatThrownBy(() -> putLarge(server)).isInstanceOf(UnavailableException.class);
      assertThat(server.asked.getLast().method()).isEqualTo("DELETE");
    }
  }

  @Test
  void anOlderObjectOfThatNameDoesNotConfirmACompletion() throws IOException {
    AtomicInteger completions = new AtomicInteger();
    try (PlayedServer server =
        new PlayedServer(asked ->
            upload(
                asked,
                isCompletion(asked) && completions.incrementAndGet() == 1
                    ? Reply.xml("")
                    : COMPLETED,
                objectOf("older")))) {
      putLarge(server);
      assertThat(completions).hasValue(2);
    }
  }

  @Test
  void theObjectItselfConfirmsACompletion() throws IOException {
    try (PlayedServer server =
        new PlayedServer(asked -> upload(asked, Reply.xml(""), objectOf(mark)))) {
      putLarge(server);
      assertThat(server.asked).filteredOn(S3AnswersTest::isCompletion).hasSize(1);
    }
  }

  @Test
  void noPartIsSentForAnUploadWithoutAnId() throws IOException {
    try (PlayedServer server = new PlayedServer(_ -> Reply.xml(""))) {
      assertThatThrownBy(() -> putLarge(server)).isInstanceOf(UnavailableException.class);
      assertThat(server.asked).allMatch(asked -> asked.target().endsWith("?uploads"));
    }
  }

  private static Function<Asked, Reply> redirectTo(String url) {
    return asked -> Reply.error(307, "TemporaryRedirect").with("Location", url + asked.target());
  }

  @Test
  void aTemporaryRedirectIsFollowedWithTheWholeRequest() throws IOException {
    try (PlayedServer target = new PlayedServer(_ -> PlayedServer.EMPTY_LIST);
        PlayedServer first = new PlayedServer(redirectTo(target.url()));
        ObjectStore store = Stores.open(first.location("s3"), PlayedServer.keys())) {
      store.put("a b", Bytes.ofUtf8("content"));
      assertThat(store.list("")).isEmpty();

      Asked put = target.asked.getFirst();
      assertThat(put.form()).isEqualTo("content");
      assertThat(put.target()).isEqualTo("/bucket/p/a%20b");
      assertThat(put.header("Authorization"))
          .as("the host is signed")
          .contains("Signature=")
          .isNotEqualTo(first.asked.getFirst().header("Authorization"));
    }
  }

  @Test
  void theEndpointIsAskedAgainWhenTheTargetOfARedirectIsGone() throws IOException {
    try (PlayedServer first = new PlayedServer(_ -> PlayedServer.EMPTY_LIST);
        ObjectStore store = Stores.open(first.location("s3"), PlayedServer.keys())) {
      try (PlayedServer target = new PlayedServer(_ -> PlayedServer.EMPTY_LIST)) {
        first.answerWith(redirectTo(target.url()));
        assertThat(store.list("")).isEmpty();
      }
      first.answerWith(_ -> PlayedServer.EMPTY_LIST);
      assertThat(store.list("")).isEmpty();
    }
  }

  @Test
  void aCircleOfRedirectsEnds() throws IOException {
    try (PlayedServer server = new PlayedServer(redirectTo(""));
        ObjectStore store = Stores.open(server.location("s3"), PlayedServer.keys())) {
      assertThatThrownBy(() -> store.list("")).hasMessageContainingAll("redirect", "tried 4 times");
    }
  }

  @Test
  void noRedirectLeadsToAnotherHostOrOutOfTls() throws Exception {
    Authority firm = Authority.create(folder, "firm");
    try (PlayedServer plain = new PlayedServer(_ -> PlayedServer.EMPTY_LIST);
        PlayedServer other =
            PlayedServer.withTls(firm.issue("other"), _ -> PlayedServer.EMPTY_LIST);
        PlayedServer first = PlayedServer.withTls(firm.issue("store"), redirectTo(plain.url()));
        ObjectStore store =
            Stores.open(
                first.location("s3") + "&ca=" + firm.certificateFile(), PlayedServer.keys())) {
      assertThatThrownBy(() -> store.list(""))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("redirects to " + plain.url());
      String otherHost = other.url().replace("127.0.0.1", "localhost");
      first.answerWith(redirectTo(otherHost));
      assertThatThrownBy(() -> store.list(""))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("redirects to " + otherHost);
      assertThat(plain.asked).isEmpty();
      assertThat(other.asked).isEmpty();
    }
  }

  /// The SDK opens a session with such a bucket first, at the same endpoint.
  @Test
  void aDirectoryBucketIsNamed() throws IOException {
    Reply session =
        Reply.xml(
            "<CreateSessionResult><Credentials><SessionToken>t</SessionToken><SecretAccessKey>s</SecretAccessKey><AccessKeyId>i</AccessKeyId><Expiration>2999-01-01T00:00:00Z</Expiration></Credentials></CreateSessionResult>");
    try (PlayedServer server =
        new PlayedServer(asked ->
            asked.target().contains("?session") ? session : Reply.error(501, "NotImplemented"))) {
      for (String more : new String[] {"", "&lock=governance&lock-days=1"}) {
        String location = server.location("s3").replace("bucket", "etcd--use1-az4--x-s3") + more;
        assertThatThrownBy(
                () -> {
                  try (ObjectStore store =
                      Stores.open(location, PlayedServer.keys("HTTPS_PROXY", server.url()))) {
                    store.put("a", Bytes.EMPTY);
                  }
                })
            .isInstanceOf(RefusedException.class)
            .hasMessageContaining("is a directory bucket");
      }
    }
  }
}
