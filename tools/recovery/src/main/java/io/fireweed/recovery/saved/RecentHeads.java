package io.fireweed.recovery.saved;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Clocks;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.MachineTitle;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.StoredAdvice;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// The heads of the machines that still back a cluster up.
///
/// @param skews the differences between the machines' clocks, which can make a head look older than
///   it is
public record RecentHeads(SortedMap<String, Head> byMachine, List<Clocks.Skew> skews) {
  /// These alarms hinder no recovery, and every machine's `doctor` finds their causes by itself.
  private static final Set<Code> OF_THE_WHOLE_CLUSTER =
      Set.of(Code.REPOSITORY_ON_DATA_DISK, Code.OLD_API_KEYS_NOT_SAVED);

  /// What the last run of a machine has found wrong in its configuration.
  ///
  /// @param title what messages call that machine
  public record WrongSetting(String machine, String title, Code code, String text) {
    public Finding finding() {
      return new Finding(
          code,
          Advice.of("machine " + title + ": ").and(StoredAdvice.read(text)),
          Advice.of("on that machine: ").runAnywhere("fireweed doctor"));
    }
  }

  public static RecentHeads of(Catalog catalog, Instant now) throws IOException {
    List<Clocks.Skew> skews = Clocks.skewsOf(new ClusterGenerations(catalog).current());
    SortedMap<String, Head> heads = new TreeMap<>();
    for (Folder folder : catalog.folders()) {
      Instant byItsClock = now.minus(Clocks.lagOf(folder, skews));
      folder
          .head()
          .filter(head -> head.reached().plus(Alarms.silence(head.every())).isAfter(byItsClock))
          .filter(_ -> !Alarms.isRetired(folder, catalog, skews))
          .ifPresent(head -> heads.put(folder.machine(), head));
    }
    return new RecentHeads(
        heads, skews.stream().filter(skew -> heads.containsKey(skew.behind().machine())).toList());
  }

  /// {@return the wrong settings that are alarms}
  public List<WrongSetting> wrongSettings() {
    return wrongSettings(Head::alarms);
  }

  public List<WrongSetting> wrongSettings(Function<Head, List<Alarm>> found) {
    return byMachine.entrySet().stream()
        .flatMap(one ->
            found.apply(one.getValue()).stream()
                .filter(alarm -> alarm.kind() == Alarm.Kind.SETTING)
                .filter(alarm -> !OF_THE_WHOLE_CLUSTER.contains(alarm.code()))
                .map(alarm ->
                    new WrongSetting(
                        one.getKey(),
                        MachineTitle.of(
                            one.getKey(), one.getValue().notes(Head.MEMBER).stream().findFirst()),
                        alarm.code(),
                        alarm.text())))
        .toList();
  }
}
