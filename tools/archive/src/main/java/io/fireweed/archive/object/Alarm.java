package io.fireweed.archive.object;

import io.fireweed.format.fault.Code;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Something that a run has found wrong, and that monitoring must tell. A head keeps it until a run
/// finds it mended.
///
/// @param text for an operator, without keys or values: a head is not encrypted
public record Alarm(Kind kind, Code code, String text) {
  /// Up to 0.5.0, a head gave the code of an alarm by repeating its text in one of these notes.
  private static final Map<String, Code> CODE_BY_NOTE =
      Map.of("empty-data-dir", Code.DATA_DIR_EMPTY, "left-out", Code.MEMBER_LEFT_OUT);

  private static final Pattern TAGGED = Pattern.compile("\\[([a-z0-9-]+)] (.*)", Pattern.DOTALL);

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

  static Alarm parse(String line, Head head) {
    return Stream.of(Kind.values())
        .filter(kind -> line.startsWith(kind.word() + " "))
        .findFirst()
        .map(kind -> read(kind, line.substring(kind.word().length() + 1), head))
        .orElse(new Alarm(Kind.OTHER, line));
  }

  /// {@return the alarm whose [#stored] form is in a head}
  public static Alarm read(Kind kind, String stored, Head head) {
    Matcher tagged = TAGGED.matcher(stored);
    if (tagged.matches()) {
      return new Alarm(kind, Code.find(tagged.group(1)).orElse(kind.code()), tagged.group(2));
    }
    return CODE_BY_NOTE.entrySet().stream()
        .filter(note -> head.notes(note.getKey()).contains(stored))
        .findFirst()
        .map(note -> new Alarm(kind, note.getValue(), stored))
        .orElse(new Alarm(kind, stored));
  }

  /// {@return the text as a head stores it} The code comes first, unless it is that of the kind.
  public String stored() {
    return code == kind.code() ? text : code.tag(text);
  }

  String line() {
    return kind.word() + " " + stored();
  }
}
