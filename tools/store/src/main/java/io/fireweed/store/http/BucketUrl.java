package io.fireweed.store.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.DurationText;
import io.fireweed.store.Names;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A location of the form `SCHEME://BUCKET/PREFIX?NAME=VALUE&...`.
///
/// What is refused is not quoted: it may be a secret.
///
/// @param prefix taken as it is written; empty, or ending with `/`
public record BucketUrl(String bucket, String prefix, Map<String, String> parameters) {
  private static final Duration TIMEOUT_MAX = Duration.ofDays(7);

  private static final Pattern FORM =
      Pattern.compile("\\w+://([\\w.-]+)(?:/([^?\\p{Cntrl}]*))?(?:\\?(.*))?");
  private static final Pattern SECRET =
      Pattern.compile("(?i).*(secret|token|passw|access.?key|account.?key).*|sig|sv|sp|sas");

  public BucketUrl {
    parameters = Map.copyOf(parameters);
  }

  /// @param known the names of the parameters that may be given
  public static BucketUrl parse(String location, List<String> known) {
    Matcher form = FORM.matcher(location);
    if (!form.matches()) {
      throw location.contains("@")
          ? secret()
          : new RefusedException(
              "the location must have the form "
                  + location.replaceFirst("(?s):.*", "")
                  + "://BUCKET/PREFIX",
              "a server is named by ?endpoint=https://HOST:PORT");
    }
    String path = Objects.toString(form.group(2), "").replaceFirst("/+$", "");
    if (path.matches(".*&[\\w-]+=.*")) {
      throw new RefusedException("the first parameter of the location must follow ?, not &");
    }
    Map<String, String> parameters = new HashMap<>();
    for (String pair : Objects.toString(form.group(3), "").split("&")) {
      if (pair.isEmpty()) {
        continue;
      }
      String[] sides = pair.split("=", 2);
      String name = sides[0];
      if (!known.contains(name)) {
        throw SECRET.matcher(name).matches()
            ? secret()
            : new RefusedException(
                "the location has an unknown parameter"
                    + (name.matches("[A-Za-z_-]{1,19}") ? " " + name : ""),
                "known are " + String.join(", ", known));
      }
      if (sides.length < 2
          || sides[1].isEmpty()
          || parameters.put(name, decode(name, sides[1])) != null) {
        throw wrong(name, "exactly one value");
      }
    }
    return new BucketUrl(
        form.group(1), path.isEmpty() ? "" : Names.requireFolder(path + "/"), parameters);
  }

  public Optional<String> find(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  /// {@return a parameter that must match a pattern if it is given}
  public Optional<String> find(String name, String pattern, String expected) {
    if (find(name).filter(value -> !value.matches(pattern)).isPresent()) {
      throw wrong(name, expected);
    }
    return find(name);
  }

  public Duration timeout() {
    return DurationText.parse(find("timeout").orElse("30s"))
        .filter(limit -> limit.toSeconds() >= 1 && limit.compareTo(TIMEOUT_MAX) <= 0)
        .orElseThrow(() -> wrong("timeout", "a time such as 30s or 2m"));
  }

  public static ServerAddress endpoint(String text) {
    if (text.contains("@") || text.contains("?")) {
      throw secret();
    }
    return ServerAddress.parse(text, "parameter endpoint of the location");
  }

  public static RefusedException wrong(String name, String expected) {
    return new RefusedException("parameter " + name + " of the location needs " + expected);
  }

  private static String decode(String name, String value) {
    try {
      return URLDecoder.decode(value.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw wrong(name, "two hexadecimal digits after %");
    }
  }

  private static RefusedException secret() {
    return new RefusedException(
        "the location seems to contain secrets, which would appear in logs and messages",
        "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AZURE_STORAGE_KEY or"
            + " AZURE_STORAGE_SAS_TOKEN, instead");
  }
}
