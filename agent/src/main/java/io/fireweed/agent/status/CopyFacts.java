package io.fireweed.agent.status;

import io.fireweed.archive.copy.CopyState;
import io.fireweed.archive.copy.SourceAlarm;
import io.fireweed.archive.store.ObjectStore;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What the copier's records add to the status of a protected copy.
public record CopyFacts(Optional<CopyState> state, Optional<SourceAlarm> alarm) {
  public static final CopyFacts NONE = new CopyFacts(Optional.empty(), Optional.empty());

  /// A copier that has been level within this time is not the reason why the newest point is old.
  private static final Duration RECENT = Duration.ofSeconds(90);

  /// {@return the facts; none if the store holds no protected copy}
  public static CopyFacts read(ObjectStore store) throws IOException {
    Optional<CopyState> state;
    try {
      state = CopyState.find(store);
    } catch (RefusedException forbidden) {
      // Credentials may reach only the folders of one cluster.
      return NONE;
    }
    return state.isEmpty() ? NONE : new CopyFacts(state, SourceAlarm.find(store));
  }

  /// {@return the coverage that was read from the repository, with these facts}
  public Coverage over(Coverage listed, Instant now) {
    if (state.isEmpty()) {
      return listed;
    }
    Optional<Instant> level = state.get().level();
    boolean isRecent = level.filter(time -> time.plus(RECENT).isAfter(now)).isPresent();
    List<AgentAlarm> alarms = new ArrayList<>();
    alarm.ifPresent(
        raised -> alarms.add(AgentAlarm.of(AgentAlarm.Kind.COPY_SOURCE, raised.finding())));
    for (AgentAlarm other : listed.alarms()) {
      if (other.kind() != AgentAlarm.Kind.BEHIND) {
        alarms.add(other);
      } else if (isRecent && !state.get().awaitsBase()) {
        alarms.add(
            new AgentAlarm(
                other.kind(),
                other.code(),
                other.text(),
                "this is the copy of %s, so correct copy.from if the backups have moved. Otherwise, %s"
                    .formatted(Bytes.ofUtf8(state.get().source()), other.hint())));
      } else if (!isRecent) {
        alarms.add(
            new AgentAlarm(
                AgentAlarm.Kind.COPY,
                level
                    .map(
                        time ->
                            "the copy was last up to date at "
                                + time.truncatedTo(ChronoUnit.SECONDS))
                    .orElse("the first copy is not complete yet"),
                "repeat the copy if you make it by hand. Otherwise, on the machine that copies, "
                    + ServiceHints.HERE.readLog()));
      }
    }
    return listed.asCopy(level, alarms);
  }
}
