package io.fireweed.backup.check.continuity;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.hash.HashKv;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;

/// Compares a running member with a head as a backup would, but saves nothing.
public final class HeadCheck {

  static final String USERS_GONE = "changes of users or roles are gone";

  private HeadCheck() {}

  /// {@return why its cluster is not the one that was saved}
  ///
  /// @param head read before this call
  /// @throws Fault if the member does not answer
  public static Optional<String> findContradiction(
      EtcdClient client,
      Endpoint endpoint,
      StatusResponse status,
      Head head,
      SavedUsers users,
      Keys keys,
      SnapshotCheck bySnapshot)
      throws IOException {
    return ask(
        client,
        endpoint,
        status,
        now -> {
          Continuity continuity = new Continuity(keys, now);
          Optional<String> plain = continuity.findContradiction(head);
          if (plain.isEmpty() && lacksUsers(now.member(), head, keys)) {
            return Optional.of(USERS_GONE);
          }
          if (plain.isPresent()) {
            return plain;
          }
          if (continuity.hashesDifferently(head)
              || !watches(continuity, head.position()).orElse(true)) {
            return Optional.of("revision " + head.revision() + " reads differently");
          }
          return continuity.hasOtherRecentRevisions(head)
              ? Optional.of("the revisions before " + head.revision() + " read differently")
              : bySnapshot.findContradiction(continuity, head, users);
        });
  }

  /// {@return why the cluster of a job is not the one that its machine has saved last}
  ///
  /// @throws Fault if no member answers
  public static Optional<String> findContradiction(BackupJob job) throws IOException {
    Optional<Head> head =
        job.repository().findLabel(job.machinePath() + Head.NAME, Head.NAME).map(Head::of);
    if (head.isEmpty()) {
      return Optional.of("no head is there to compare it with");
    }
    try (EtcdClient client = EtcdClient.open(job.cluster().client())) {
      for (Iterator<Endpoint> endpoints = client.endpoints().iterator(); ; ) {
        Endpoint endpoint = endpoints.next();
        try {
          return findContradiction(
              client,
              endpoint,
              client.status(endpoint),
              head.get(),
              new SavedUsers(
                  Optional.of(
                      new SavedUsers.Stored(
                          job.repository(), job.machinePath() + head.get().history() + "/")),
                  Optional.empty()),
              job.repository().keys(),
              new SnapshotCheck());
        } catch (UnavailableException silent) {
          if (!endpoints.hasNext()) {
            throw silent;
          }
        }
      }
    }
  }

  /// {@return whether its cluster has other rows than the ticks}
  ///
  /// @throws Fault if the member does not answer
  public static boolean contradicts(
      EtcdClient client, Endpoint endpoint, StatusResponse status, LastTick tick, Keys keys)
      throws IOException {
    return ask(client, endpoint, status, now -> tick.isContradictedBy(now, keys));
  }

  /// {@return whether its cluster has those rows; nothing if they are compacted or too far back}
  ///
  /// @throws Fault if the member does not answer
  public static Optional<Boolean> hasRowsOf(
      EtcdClient client, Endpoint endpoint, StatusResponse status, Position position, Keys keys)
      throws IOException {
    return ask(client, endpoint, status, now -> watches(new Continuity(keys, now), position));
  }

  /// {@return whether its cluster had the rows of a db at that db's revision; nothing if compacted}
  ///
  /// @throws Fault if the member does not answer
  public static Optional<Boolean> hashesAs(
      EtcdClient client, Endpoint endpoint, StatusResponse status, ReadTx db) throws IOException {
    long revision = HashKv.currentRevision(db);
    return ask(
        client,
        endpoint,
        status,
        now -> {
          Optional<Witness> hash =
              now.revision() < revision ? Optional.empty() : now.member().findHash(revision);
          if (hash.isEmpty()) {
            return Optional.empty();
          }
          try (RowLedger rows = new RowLedger()) {
            rows.addAll(db);
            return rows.agreesWith(hash.get());
          }
        });
  }

  /// {@return how its cluster compares with backups whose last revision it has compacted}
  ///
  /// @throws Fault if the member does not answer
  public static SurvivingRowCheck.Finding survivorsOf(
      EtcdClient client,
      Endpoint endpoint,
      StatusResponse status,
      CompactedEnd end,
      SnapshotCheck bySnapshot)
      throws IOException {
    return ask(client, endpoint, status, now -> bySnapshot.survivorsOf(now, end));
  }

  private interface Question<T> {
    T of(LinearizableRead now) throws IOException;
  }

  private static <T> T ask(
      EtcdClient client, Endpoint endpoint, StatusResponse status, Question<T> question)
      throws IOException {
    try {
      return question.of(
          LinearizableRead.takeUndated(new AnsweringMember(client, endpoint, status)));
    } catch (MemberFailure failure) {
      throw failure.fault();
    }
  }

  private static boolean lacksUsers(AnsweringMember member, Head head, Keys keys) {
    return head.findAuthRevision()
        .filter(saved -> saved > 1 && !member.status().getVersion().startsWith("3.4."))
        .filter(saved -> AuthState.areLost(head, saved, member, keys))
        .isPresent();
  }

  private static Optional<Boolean> watches(Continuity continuity, Position saved)
      throws IOException {
    LinearizableRead now = continuity.now();
    if (now.compactRevision() > saved.revision()
        || now.revision() < saved.revision()
        || now.revision() - saved.revision() > Budget.WATCHED_REVISIONS) {
      return Optional.empty();
    }
    return continuity.hasRowsByWatch(saved);
  }
}
