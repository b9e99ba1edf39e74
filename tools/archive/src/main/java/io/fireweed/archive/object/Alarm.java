package io.fireweed.archive.object;

import io.fireweed.format.fault.Code;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Something that a run has found wrong, and that monitoring must tell. A head keeps it until a run
/// finds it mended.
///
/// @param text for an operator, without keys or values: a head is not encrypted
public record Alarm(Kind kind, Code code, String text) {
  /// By their causes, the notes of a head that repeat an alarm. Such an alarm keeps the kind
  /// [Kind#SETTING], so that earlier releases can read and clear it.
  public static final Map<Code, String> CAUSE_NOTES =
      Collections.unmodifiableMap(
          new EnumMap<>(
              Map.of(
                  Code.DATA_DIR_EMPTY, "empty-data-dir",
                  Code.MEMBER_LEFT_OUT, "left-out",
                  Code.REPOSITORY_ON_DATA_DISK, "same-disk",
                  Code.API_SERVER_KEY_MISSING, "unsaved-keys",
                  Code.OLD_API_KEYS_NOT_SAVED, "unsaved-v2-keys")));

  public Alarm(Kind kind, String text) {
    this(kind, kind.code(), text);
  }

  /// What it is about. Each kind is raised and cleared by one check.
  public enum Kind {
    /// A setting of the machine that a recovery would stumble over.
    SETTING(Code.WRONG_SETTING),
    /// The repository is on a disk of this machine. It counts while no other machine has a head.
    UNSHARED(Code.REPOSITORY_NOT_SHARED),
    /// Members that should be one cluster are not.
    SPLIT(Code.CLUSTER_SPLIT),
    /// The cluster contradicts backups that only the other repository has.
    RIVAL(Code.CLUSTER_CONTRADICTS_BACKUPS),
    /// The cluster was restored by hand, and another still runs beside it.
    BESIDE(Code.TWO_CLUSTERS),
    /// The newest base lacks a change that no watch gives.
    STALE(Code.BACKUP_BEHIND),
    /// Files that are to be saved beside the data were not.
    FILES(Code.FILES_NOT_SAVED),
    /// A newer etcd has data that this release cannot back up.
    UPGRADE(Code.NEWER_ETCD),
    /// Of a later release.
    OTHER(Code.BACKUP_FAILING);

    private final Code code;

    Kind(Code code) {
      this.code = code;
    }

    /// {@return the usual cause of such an alarm}
    public Code code() {
      return code;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Alarm parse(String line) {
    return Stream.of(Kind.values())
        .filter(kind -> line.startsWith(kind.word() + " "))
        .findFirst()
        .map(kind -> new Alarm(kind, line.substring(kind.word().length() + 1)))
        .orElse(new Alarm(Kind.OTHER, line));
  }

  /// {@return this alarm with the cause that a head has noted for it}
  public Alarm explainedBy(Head head) {
    return CAUSE_NOTES.entrySet().stream()
        .filter(cause -> head.notes(cause.getValue()).contains(text))
        .findFirst()
        .map(cause -> new Alarm(kind, cause.getKey(), text))
        .orElse(this);
  }

  String line() {
    return kind.word() + " " + text;
  }
}
