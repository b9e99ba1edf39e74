package io.fireweed.archive.store;

import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// Where an S3 store is and who asks: from the location, then the environment, then a profile.
///
/// The SDK's own search is never used, since it ends at the metadata address of a cloud.
final class S3Access {
  private final BucketUrl url;
  private final Variables variables;
  private final Map<String, String> profile;

  S3Access(BucketUrl url, Variables variables) {
    this.url = url;
    this.variables = variables;
    this.profile = readProfile();
  }

  S3Client client() {
    Optional<URI> endpoint =
        setting("endpoint", "endpoint_url", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
            .map(BucketUrl::endpoint);
    String region =
        setting("region", "region", "AWS_REGION", "AWS_DEFAULT_REGION")
            .or(() -> endpoint.map(_ -> "us-east-1"))
            .filter(name -> name.matches("[\\w-]+"))
            .orElseThrow(
                () ->
                    new RefusedException(
                        "s3://"
                            + url.bucket()
                            + ": expected a region or an endpoint, found neither",
                        "add ?region=REGION for Amazon, or ?endpoint=https://HOST for another store"));
    boolean pathStyle =
        url.find("path-style", "true|false", "true or false")
            .map(Boolean::valueOf)
            .orElse(endpoint.isPresent());
    boolean plain = endpoint.filter(uri -> "http".equals(uri.getScheme())).isPresent();
    if (plain && url.find("ca").isPresent()) {
      throw BucketUrl.wrong("ca", "an endpoint with https");
    }
    Optional<SSLSocketFactory> tls =
        setting("ca", "ca_bundle", "AWS_CA_BUNDLE")
            .filter(_ -> !plain)
            .map(file -> Network.trusting(file).getSocketFactory());
    int timeoutMillis = (int) url.timeout().toMillis();
    S3ClientBuilder builder =
        S3Client.builder()
            .credentialsProvider(credentials())
            .region(Region.of(region))
            .defaultsMode(DefaultsMode.LEGACY)
            .httpClient(
                UrlConnectionHttpClient.create(
                    uri -> {
                      HttpURLConnection connection = connect(uri, timeoutMillis);
                      if (connection instanceof HttpsURLConnection secure) {
                        tls.ifPresent(secure::setSSLSocketFactory);
                      }
                      return connection;
                    }))
            // Many stores other than Amazon's know neither chunks nor trailing checksums.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(
                s3 ->
                    s3.pathStyleAccessEnabled(pathStyle)
                        .chunkedEncodingEnabled(false)
                        .expectContinueEnabled(false))
            .overrideConfiguration(
                all ->
                    all.retryStrategy(AwsRetryStrategy.doNotRetry())
                        .defaultProfileFile(ProfileFile.aggregator().build()));
    endpoint.ifPresent(builder::endpointOverride);
    return builder.build();
  }

  private HttpURLConnection connect(URI uri, int timeoutMillis) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) uri.toURL().openConnection(Network.proxy(uri, variables));
      connection.setReadTimeout(timeoutMillis);
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private AwsCredentialsProvider credentials() {
    Optional<String> role = url.find("credentials", "instance|container", "instance or container");
    if (role.isPresent()) {
      return role.get().equals("instance")
          ? InstanceProfileCredentialsProvider.create()
          : ContainerCredentialsProvider.builder().build();
    }
    if (url.find("profile").isEmpty()
        && variables.find("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY").isPresent()) {
      return keys(name -> variables.find(name.toUpperCase(Locale.ROOT)));
    }
    if (Stream.of("role_arn", "sso_session", "sso_start_url").anyMatch(profile::containsKey)) {
      throw new RefusedException(
          "expected a profile with keys or a credential_process, found a role or single sign-on",
          "use one with credential_process = aws configure export-credentials --profile NAME");
    }
    String process = profile.get("credential_process");
    return process == null
        ? keys(name -> Optional.ofNullable(profile.get(name)))
        : printedBy(process);
  }

  private static AwsCredentialsProvider printedBy(String command) {
    AwsCredentialsProvider process =
        ProcessCredentialsProvider.builder().command(List.of("/bin/sh", "-c", command)).build();
    return () -> {
      try {
        return process.resolveCredentials();
      } catch (RuntimeException quotingItsOutput) {
        throw new RefusedException(
            "expected keys from credential_process, found none", "run that command by hand");
      }
    };
  }

  private AwsCredentialsProvider keys(Function<String, Optional<String>> source) {
    Optional<String> id = source.apply("aws_access_key_id");
    Optional<String> secret = source.apply("aws_secret_access_key");
    Optional<String> token = source.apply("aws_session_token");
    // A line break in one would be quoted by the HTTP client, together with the rest.
    if (id.isEmpty()
        || secret.isEmpty()
        || Stream.of(id, secret, token)
            .flatMap(Optional::stream)
            .anyMatch(key -> !key.matches(".+"))) {
      throw new RefusedException(
          "s3://" + url.bucket() + ": expected credentials, found none that are whole",
          "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE; for this machine's"
              + " role add ?credentials=instance or ?credentials=container");
    }
    return StaticCredentialsProvider.create(
        token.isPresent()
            ? AwsSessionCredentials.create(id.get(), secret.get(), token.get())
            : AwsBasicCredentials.create(id.get(), secret.get()));
  }

  private Optional<String> setting(String parameter, String property, String... names) {
    return url.find(parameter)
        .or(() -> variables.find(names))
        .or(() -> Optional.ofNullable(profile.get(property)));
  }

  private Map<String, String> readProfile() {
    ProfileFile.Aggregator files = ProfileFile.aggregator();
    findFile("AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS)
        .ifPresent(files::addFile);
    findFile("AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION).ifPresent(files::addFile);
    Optional<String> name = url.find("profile").or(() -> variables.find("AWS_PROFILE"));
    Optional<Map<String, String>> found =
        files.build().profile(name.orElse("default")).map(one -> one.properties());
    if (name.isPresent() && found.isEmpty()) {
      throw new RefusedException(
          "expected the profile " + name.get() + " in ~/.aws, found none",
          "AWS_SHARED_CREDENTIALS_FILE and AWS_CONFIG_FILE name other files");
    }
    return found.orElse(Map.of());
  }

  private Optional<ProfileFile> findFile(String variable, String name, ProfileFile.Type type) {
    Optional<Path> file =
        variables
            .find(variable)
            .or(() -> variables.find("HOME").map(home -> home + "/.aws/" + name))
            .map(Path::of)
            .filter(Files::exists);
    try {
      return file.map(path -> ProfileFile.builder().content(path).type(type).build());
    } catch (RuntimeException quotingItsLines) {
      throw new RefusedException(
          file.orElseThrow() + ": expected profiles, found a file that cannot be read as such");
    }
  }
}
