package io.fireweed.format.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Hides secrets in a text that others wrote, before it is logged or attached to a report.
public final class Redaction {
  public static final String HIDDEN = "(hidden)";

  /// Knows secrets only by their form.
  public static final Redaction BY_FORM = new Redaction(List.of());

  /// A shorter value would also match ordinary words.
  private static final int MIN_SECRET_LENGTH = 7;

  private static final Pattern SECRET_VARIABLE =
      Pattern.compile(
          "(?i)(?!.*_(FILE|DIR|PATH)$)(?!FIREWEED_KIT_SECRET$).*(SECRET|TOKEN|PASS|KEY|SAS|CONNECTION_STRING|IDENTITY_HEADER).*");

  /// Keys of age and of the repository, the login in a URL, and a parameter that names a secret.
  private static final Pattern SECRET_FORM =
      Pattern.compile(
          "(?i)AGE-SECRET-KEY-1\\w++|FIREWEED-LINK-KEY-\\w++|(?<=://)[^/\\s@]++(?=@)"
              + "|(?<=(?:sig|signature|credential|secret|token|pass|password|key|sas|sas_url)=)"
              + "(?:\"[^\"]*+\"|'[^']*+'|[^\\s&,;]++)");

  /// The longest first, because one secret may be part of another.
  private final List<String> secrets;

  private Redaction(Collection<String> secrets) {
    this.secrets =
        secrets.stream()
            .map(String::strip)
            .filter(secret -> secret.length() >= MIN_SECRET_LENGTH)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  /// {@return a redaction that also knows the credentials among these variables}
  public static Redaction of(Map<String, String> environment) {
    return new Redaction(
        environment.entrySet().stream()
            .filter(variable -> SECRET_VARIABLE.matcher(variable.getKey()).matches())
            .map(Map.Entry::getValue)
            .toList());
  }

  public Redaction with(Collection<String> more) {
    return new Redaction(Stream.concat(secrets.stream(), more.stream()).toList());
  }

  public String apply(String text) {
    String rest = text;
    for (String secret : secrets) {
      rest = rest.replace(secret, HIDDEN);
    }
    return SECRET_FORM.matcher(rest).replaceAll(HIDDEN);
  }

  @Override
  public String toString() {
    return "a list of secrets";
  }
}
