package io.fireweed.archive.catalog;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Explains to the operator why there are several generations, and how they differ.
public final class GenerationConflict {
  private final Catalog catalog;
  private final HistoryGrouping grouping;
  private final HistoryComparison comparison;
  private final Replacements replacements;

  public GenerationConflict(ClusterGenerations generations) {
    this.catalog = generations.catalog();
    this.grouping = generations.grouping();
    this.comparison = generations.comparison();
    this.replacements = generations.replacements();
  }

  /// {@return the refusal to choose, with the keys, revision, time and size of each generation}
  public RefusedException refusal(List<ClusterGeneration> generations) throws IOException {
    List<String> reasons = reasons(generations);
    StringBuilder text =
        new StringBuilder(catalog.repository().store().location())
            .append(": cannot choose among ")
            .append(generations.size())
            .append(reasons.isEmpty() ? " histories that" : " histories that may")
            .append(" contradict each other:");
    for (ClusterGeneration generation : generations) {
      Folder first = generation.folders().getFirst();
      text.append(
          "\n  --history %s  %s, revision %d, time %s, size %s%d kB"
              .formatted(
                  generation.id(),
                  keys(first),
                  generation.lastRevision(),
                  generation.reached().truncatedTo(ChronoUnit.SECONDS),
                  first.unlisted().isEmpty() ? "" : "over ",
                  Math.ceilDiv(first.sizeBytes(), 1000)));
      first
          .record()
          .ifPresent(
              record -> text.append("; began because ").append(Bytes.ofUtf8(record.cause())));
    }
    reasons.forEach(reason -> text.append("\n  ").append(reason));
    return new RefusedException(
        Code.SEVERAL_HISTORIES,
        text.toString(),
        Advice.of("name the one that you want with --history; to look inside first: ")
            .run("fireweed ls REPO@latest --history " + generations.getFirst().id()));
  }

  /// {@return why generations are kept apart although they are not known to contradict each other}
  public List<String> reasons(List<ClusterGeneration> generations) throws IOException {
    List<String> reasons = new ArrayList<>();
    for (int i = 0; i < generations.size(); i++) {
      for (ClusterGeneration before : generations.subList(0, i)) {
        findReason(before, generations.get(i)).ifPresent(reasons::add);
      }
      for (Folder folder : generations.get(i).folders()) {
        if (catalog.hasLostHead(folder)
            && replacements.directSuccessors(folder).findAny().isPresent()) {
          reasons.add(
              "history %s may have ended with a restore, but what would show it is gone, archived or damaged: the status file of %s"
                  .formatted(Bytes.ofUtf8(folder.id()), folder.told()));
        }
      }
    }
    return reasons;
  }

  private Optional<String> findReason(ClusterGeneration one, ClusterGeneration other)
      throws IOException {
    List<String> doubts = new ArrayList<>();
    for (Folder mine : one.folders()) {
      if (grouping
          .verdicts(mine, other.folders())
          .contains(HistoryComparison.Verdict.CONTRADICTING)) {
        return Optional.empty();
      }
      for (Folder theirs : other.folders()) {
        comparison.findDoubt(mine, theirs).ifPresent(doubts::add);
      }
    }
    return doubts.stream().findFirst();
  }

  private String keys(Folder folder) throws IOException {
    for (ObjectName name :
        Stream.concat(
                folder.findNewest().stream(),
                folder.all(ObjectKind.BASE).reversed().stream().limit(1))
            .toList()) {
      Optional<Long> keys =
          catalog
              .findLabel(folder, name)
              .filter(label -> label.find("keys").isPresent())
              .map(label -> label.number("keys"));
      if (keys.isPresent()) {
        return keys.get()
            + " keys"
            + (folder.lastRevision() == name.to() ? "" : " in its last full snapshot");
      }
    }
    return "keys unknown";
  }
}
