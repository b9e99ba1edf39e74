package io.fireweed.bench;

import java.util.List;
import java.util.Optional;

/// The processor, as `/proc/cpuinfo` describes it.
///
/// @param hasSha whether it has instructions for SHA-256, which is several times slower without
record Processor(String name, boolean hasSha) {
  /// Reads the fields of x86, or else those of Arm.
  static Processor of(List<String> cpuInfo) {
    List<String> features =
        List.of(find(cpuInfo, "flags").or(() -> find(cpuInfo, "Features")).orElse("").split(" "));
    return new Processor(
        find(cpuInfo, "model name").orElse("an unnamed processor"),
        features.contains("sha_ni") || features.contains("sha2"));
  }

  String describe() {
    return name + (hasSha ? " with" : " without") + " SHA instructions";
  }

  private static Optional<String> find(List<String> cpuInfo, String field) {
    return cpuInfo.stream()
        .filter(line -> line.startsWith(field))
        .map(line -> line.substring(line.indexOf(':') + 1).strip())
        .findFirst();
  }
}
