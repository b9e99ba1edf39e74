package io.fireweed.restore.plan;

import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import java.util.List;

/// Reads and writes the etcd release in a report or a recovery point.
///
/// Earlier releases of Fireweed refuse a plan whose field `release` is above 3.7. So that field
/// holds at most 3.7, and a newer etcd release is stored in a second field.
final class ReleaseFields {
  static final String RELEASE = "release";
  static final String NEWER = "newer-release";

  private ReleaseFields() {}

  static String release(EtcdRelease release) {
    return (release.isAtLeast(EtcdRelease.V3_7) ? EtcdRelease.V3_7 : release).label();
  }

  static List<String> newer(EtcdRelease release) {
    return EtcdRelease.V3_7.isAtLeast(release) ? List.of() : List.of(release.label());
  }

  static EtcdRelease read(Label label) {
    String text = label.find(NEWER).orElseGet(() -> label.text(RELEASE));
    return EtcdRelease.find(text)
        .orElseThrow(
            () ->
                new UnsupportedException(
                    Code.NEWER_ETCD,
                    "a recovery plan names an unknown release of etcd: " + Bytes.ofUtf8(text),
                    "upgrade Fireweed"));
  }
}
