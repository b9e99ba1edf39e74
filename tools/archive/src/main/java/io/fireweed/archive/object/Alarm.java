package io.fireweed.archive.object;

import io.fireweed.format.fault.Code;
import java.util.Locale;
import java.util.stream.Stream;

/// Something that a run has found wrong, and that monitoring must tell. A head keeps it until a run
/// finds it mended.
///
/// @param text for an operator, without keys or values: a head is not encrypted
public record Alarm(Kind kind, Code code, String text) {
  /// The note of a head that repeats an alarm whose cause is an empty data directory. That alarm
  /// keeps the kind [Kind#SETTING], so that earlier releases can read and clear it.
  public static final String EMPTY_DATA_DIR = "empty-data-dir";

  /// The same for an alarm about a member that a recovery has left out.
  public static final String LEFT_OUT = "left-out";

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
    if (head.notes(LEFT_OUT).contains(text)) {
      return new Alarm(kind, Code.MEMBER_LEFT_OUT, text);
    }
    return head.notes(EMPTY_DATA_DIR).contains(text)
        ? new Alarm(kind, Code.DATA_DIR_EMPTY, text)
        : this;
  }

  String line() {
    return kind.word() + " " + text;
  }
}
