package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Asked;
import io.fireweed.fixtures.PlayedServer.Reply;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.azure.AzureIdentity;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Credentials that end, from services that are played on loopback.
@Tag("stores")
class RolesTest {
  @TempDir Path folder;
  private final AtomicInteger issued = new AtomicInteger();
  private PlayedServer store;
  private PlayedServer issuer;

  /// Of what is issued. Without any, it is asked for again at each request.
  private Duration life = Duration.ZERO;

  @BeforeEach
  void start() throws IOException {
    store =
        new PlayedServer(asked ->
            asked.target().contains("restype") ? PlayedServer.NO_BLOBS : PlayedServer.EMPTY_LIST);
    issuer = new PlayedServer(this::issue);
  }

  @AfterEach
  void stop() {
    store.close();
    issuer.close();
  }

  private Reply issue(Asked asked) {
    int number = issued.incrementAndGet();
    Instant end = Instant.now().plus(life).truncatedTo(ChronoUnit.SECONDS);
    if (asked.target().contains("oauth2")) {
      return Reply.of(
          200,
          "application/json",
          "{\"access_token\":\"token%d\",\"expires_in\":\"%d\"}"
              .formatted(number, life.toSeconds()));
    }
    if (asked.target().startsWith("/latest/")) {
      return Reply.of(
          200,
          "text/plain",
          asked.target().endsWith("/machine")
              ? "{\"AccessKeyId\":\"of-machine\",\"SecretAccessKey\":\"s\",\"Token\":\"t\",\"Expiration\":\"%s\"}"
                  .formatted(end)
              : "machine");
    }
    String action = asked.form().replaceFirst("(?s).*Action=(\\w+).*", "$1");
    return Reply.xml(
        "<%sResponse><%<sResult><Credentials><AccessKeyId>id%d</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>%s</Expiration></Credentials></%1$sResult></%1$sResponse>"
            .formatted(action, number, end));
  }

  /// Every service that could be asked is the played one.
  private ObjectStore open(String location, String... more) throws IOException {
    Map<String, String> variables = PlayedServer.variables(more);
    Stream.of(
            "AWS_ENDPOINT_URL_STS",
            "AWS_EC2_METADATA_SERVICE_ENDPOINT",
            "AZURE_AUTHORITY_HOST",
            "AZURE_POD_IDENTITY_AUTHORITY_HOST")
        .forEach(name -> variables.put(name, issuer.url()));
    return Stores.open(location, variables);
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  /// {@return how the store was asked next}
  private String signature(ObjectStore opened) throws IOException {
    assertThat(opened.list("")).isEmpty();
    return store.asked.getLast().header("Authorization");
  }

  @Test
  void aWebIdentityIsRenewedWithTheTokenOfThatMoment() throws IOException {
    try (ObjectStore s3 =
        open(
            store.location("s3"),
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            file("token", "first\n"),
            "AWS_ROLE_ARN",
            "arn:aws:iam::1:role/backup")) {
      assertThat(signature(s3)).contains("Credential=id1/");
      assertThat(issuer.asked.getLast().form())
          .contains("WebIdentityToken=first", "RoleArn=arn:aws:iam::1:role/backup");
      file("token", "second");
      life = Duration.ofHours(1);
      assertThat(List.of(signature(s3), signature(s3)))
          .allMatch(one -> one.contains("Credential=id2/"));
      assertThat(issuer.asked)
          .hasSize(2)
          .last()
          .matches(last -> last.form().contains("Token=second"));
    }
  }

  @Test
  void aTokenIsReadUpToItsLimit() throws IOException {
    String token = file("token", "t" + " ".repeat((1 << 20) - 1));
    try (ObjectStore s3 =
            open(store.location("s3"), "AWS_WEB_IDENTITY_TOKEN_FILE", token, "AWS_ROLE_ARN", "r");
        ObjectStore azure =
            open(
                store.location("azblob"),
                AzureIdentity.TOKEN_FILE,
                token,
                "AZURE_CLIENT_ID",
                "app",
                "AZURE_TENANT_ID",
                "firm")) {
      assertThat(signature(s3)).contains("Credential=id");
      assertThat(signature(azure)).startsWith("Bearer token");
      file("token", "t" + " ".repeat(1 << 20));
      for (ObjectStore opened : List.of(s3, azure)) {
        assertThatThrownBy(() -> opened.list(""))
            .isInstanceOf(RefusedException.class)
            .hasMessageContaining(token + " is larger than the limit of 1048576 bytes");
      }
    }
  }

  @Test
  void profilesAreReadUpToTheirLimit() throws IOException {
    String keys = "[default]\naws_access_key_id = me\naws_secret_access_key = s\n#";
    String full = keys + "x".repeat((1 << 20) - keys.length());
    for (String variable : List.of("AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE")) {
      try (ObjectStore s3 = open(store.location("s3"), variable, file("full", full))) {
        assertThat(signature(s3)).contains("Credential=me/");
      }
      String over = file("over", full + "x");
      assertThatThrownBy(() -> open(store.location("s3"), variable, over))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining(over + " is larger than the limit of 1048576 bytes");
    }
  }

  @Test
  void aPastedBlankInAProfileIsNamedUnlessItIsInAComment() throws IOException {
    String profiles = file("config", "; a\u00a0note\n[default]\nrole_arn\u00a0= inner\n");
    assertThatThrownBy(() -> open(store.location("s3"), "AWS_CONFIG_FILE", profiles))
        .hasMessageContainingAll("config: line 3, column 9", "NO-BREAK SPACE");
  }

  @Test
  void rolesAreAssumedOneAfterTheOther() throws IOException {
    life = Duration.ofHours(1);
    String profiles =
        "\ufeff[default]\r\nrole_arn = inner\r\nsource_profile = user\r\nexternal_id = x7\r\n[profile user]\r\naws_access_key_id = of-user\r\naws_secret_access_key = s\r\n";
    try (ObjectStore s3 =
        open(store.location("s3") + "&role=outer", "AWS_CONFIG_FILE", file("config", profiles))) {
      assertThat(signature(s3)).contains("Credential=id2/");
      assertThat(issuer.asked.getFirst().form()).contains("RoleArn=inner", "ExternalId=x7");
      assertThat(issuer.asked.getFirst().header("Authorization")).contains("Credential=of-user/");
      assertThat(issuer.asked.getLast().header("Authorization")).contains("Credential=id1/");
    }
  }

  @Test
  void theMetadataServiceIsAskedOnlyWhereTheLocationSaysSo() throws IOException {
    life = Duration.ofHours(6);
    String config =
        file("config", "[default]\nrole_arn = r\ncredential_source = Ec2InstanceMetadata\n");
    assertThatThrownBy(() -> open(store.location("s3"), "AWS_CONFIG_FILE", config))
        .hasMessageContaining("has a role");
    assertThatThrownBy(() -> open(store.location("azblob")))
        .hasMessageContaining("no credentials are set");
    assertThat(issuer.asked).isEmpty();
    try (ObjectStore s3 =
        open(store.location("s3") + "&credentials=instance", "AWS_CONFIG_FILE", config)) {
      assertThat(signature(s3)).contains("Credential=id");
      assertThat(issuer.asked.getLast().header("Authorization")).contains("Credential=of-machine/");
    }
  }

  @Test
  void aMachineWithoutARoleIsNotAFaultOfTheStore() throws IOException {
    issuer.answerWith(_ -> Reply.of(404, "text/plain", ""));
    try (ObjectStore s3 = open(store.location("s3") + "&credentials=instance")) {
      assertThatThrownBy(() -> s3.list("")).hasMessageContaining("cannot get the keys of a role");
    }
  }

  @Test
  void aRefusedRoleIsToldWithoutItsToken() throws IOException {
    issuer.answerWith(_ ->
        Reply.of(
            403,
            "text/xml",
            "<ErrorResponse><Error><Code>AccessDenied</Code><Message>hunter2</Message></Error></ErrorResponse>"));
    try (ObjectStore s3 =
        open(
            store.location("s3"),
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            file("token", "hunter2"),
            "AWS_ROLE_ARN",
            "backup")) {
      assertThatThrownBy(() -> s3.list(""))
          .isInstanceOf(RefusedException.class)
          .hasMessageContainingAll("role backup", "403 AccessDenied")
          .hasMessageNotContaining("hunter2");
    }
  }

  @Test
  void aCredentialProcessHasTheVariablesAndIsHeard() throws IOException {
    String script =
        file(
            "keys",
            """
            echo "{\\"Version\\":1,\\"AccessKeyId\\":\\"$WHO\\",\\"SecretAccessKey\\":\\"hunter2\\"}"
            [ "$WHO" ] || { echo 'vault is sealed' >&2; exit 7; }
            """);
    String config = file("config", "[default]\ncredential_process = sh " + script + "\n");
    try (ObjectStore told = open(store.location("s3"), "AWS_CONFIG_FILE", config, "WHO", "me");
        ObjectStore untold = open(store.location("s3"), "AWS_CONFIG_FILE", config)) {
      assertThat(signature(told)).contains("Credential=me/");
      assertThatThrownBy(() -> untold.list(""))
          .hasMessageContaining("exit code 7: vault is sealed")
          .hasMessageNotContaining("hunter2");
    }
  }

  @Test
  void azuresWorkloadIdentityIsRenewed() throws IOException {
    try (ObjectStore azure =
        open(
            store.location("azblob"),
            AzureIdentity.TOKEN_FILE,
            file("token", "first"),
            "AZURE_CLIENT_ID",
            "app",
            "AZURE_TENANT_ID",
            "firm")) {
      assertThat(signature(azure)).isEqualTo("Bearer token1");
      file("token", "second");
      life = Duration.ofHours(1);
      assertThat(List.of(signature(azure), signature(azure))).containsOnly("Bearer token2");
      assertThat(issuer.asked.getLast().target()).isEqualTo("/firm/oauth2/v2.0/token");
      assertThat(issuer.asked.getLast().form())
          .contains(
              "client_id=app",
              "client_assertion=second",
              "scope=https://storage.azure.com/.default");
    }
  }

  @Test
  void azuresManagedIdentityComesFromTheMachine() throws IOException {
    try (ObjectStore azure =
        open(store.location("azblob") + "&credentials=managed", "AZURE_CLIENT_ID", "app")) {
      assertThat(signature(azure)).isEqualTo("Bearer token1");
      assertThat(issuer.asked.getLast().target())
          .startsWith("/metadata/identity/oauth2/token?")
          .endsWith("&client_id=app");
      assertThat(issuer.asked.getLast().header("Metadata")).isEqualTo("true");
      issuer.answerWith(
          _ -> Reply.of(400, "application/json", "{\"error_description\":\"Identity not found\"}"));
      assertThatThrownBy(() -> azure.list(""))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("Identity not found");
    }
  }
}
