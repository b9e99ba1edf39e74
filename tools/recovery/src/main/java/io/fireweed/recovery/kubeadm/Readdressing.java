package io.fireweed.recovery.kubeadm;

import io.fireweed.archive.files.FileSource;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces a machine's old address with its new address in manifests, kubeconfigs and the
/// kubelet's settings. Certificates cannot be edited, and must be issued again.
public record Readdressing(String oldHost, String newHost) {
  public SavedFile apply(SavedFile file, FileSource source) {
    String name = String.valueOf(file.path().getFileName());
    boolean hasAddresses =
        source.manifests().filter(pods -> file.path().startsWith(pods.running())).isPresent()
            || (source.kubeadm().equals(Optional.ofNullable(file.path().getParent()))
                && name.endsWith(".conf"))
            || file.path().toString().contains("kubelet");
    return file.content()
        .findUtf8()
        .filter(_ -> hasAddresses && file.type() == SavedFile.Type.FILE)
        .map(text -> file.withContent(Bytes.ofUtf8(apply(text))))
        .orElse(file);
  }

  private String apply(String text) {
    String old = bare(oldHost);
    // A host name without a domain is replaced only in URLs, because it is also the name of the
    // member and of the node, which must not change.
    String before = old.matches(".*[.:].*") ? "(?<![\\w.:-])" : "(?<=://)";
    String after = old.contains(":") ? "(?![\\w.:])" : "(?![\\w.-])";
    return Pattern.compile(before + Pattern.quote(old) + after, Pattern.CASE_INSENSITIVE)
        .matcher(text)
        .replaceAll(Matcher.quoteReplacement(bare(newHost)));
  }

  static String bare(String host) {
    return host.replaceAll("[\\[\\]]", "");
  }
}
