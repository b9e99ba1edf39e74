package io.fireweed.server.config;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The shape of `--auth-token`; whether its keys are good shows when tokens are first made.
final class AuthTokenRules {
  private AuthTokenRules() {}

  static void check(String spec) {
    List<String> parts = ListText.parts(spec);
    if (!Set.of("", "simple", "jwt").contains(parts.getFirst())) {
      throw invalid();
    }
    Set<String> seen = new HashSet<>();
    for (String part : parts.subList(1, parts.size())) {
      int equals = part.indexOf('=');
      if (equals < 0
          || part.indexOf('=', equals + 1) >= 0
          || !seen.add(part.substring(0, equals))) {
        throw invalid();
      }
    }
    if ("jwt".equals(parts.getFirst()) && !seen.contains("sign-method")) {
      throw invalid();
    }
  }

  private static BadSettingException invalid() {
    return new BadSettingException("auth: invalid auth options");
  }
}
