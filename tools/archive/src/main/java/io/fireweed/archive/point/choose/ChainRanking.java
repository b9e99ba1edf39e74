package io.fireweed.archive.point.choose;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.health.LatestPointLosses;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.SegmentMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Ranks the chains to one revision by how shortly before it they read users, roles, leases and
/// members.
///
/// All chains to a revision give the same keys. The other data comes from the last run before the
/// revision, which may be long ago on a machine that paused. Runs are compared by revision, and
/// within one revision by the machines' clocks. Chains whose users are certain are preferred, then
/// those with newer leases, then those that are proven.
///
/// @param readAt the revision of the chain's last object that does not go beyond the point
/// @param timeMillis when that object was saved
/// @param accounts the users and roles of the base, if its label can be read
/// @param accountsSeen the users and roles that the cluster had at `readAt`
/// @param metadata the digest of leases and members at `readAt`, which only a segment has
/// @param isInChange whether the next run found other users or roles than the base has
record ChainRanking(
    BackupChain chain,
    long readAt,
    long timeMillis,
    Optional<String> accounts,
    Optional<String> accountsSeen,
    Optional<String> metadata,
    boolean isInChange) {
  private static final Comparator<BackupChain> PROVEN_FIRST =
      Comparator.comparing((BackupChain chain) -> chain.provenByNames() == chain.revision())
          .thenComparing(LatestPointLosses.FURTHER);

  /// {@return the best of some chains to one revision}
  static Optional<BackupChain> findBest(Catalog catalog, List<BackupChain> chains)
      throws IOException {
    List<BackupChain> forward =
        chains.stream().filter(chain -> chain.base().to() <= chain.revision()).toList();
    if (forward.size() < 2) {
      return (forward.isEmpty() ? chains : forward).stream().max(PROVEN_FIRST);
    }
    List<ChainRanking> all = new ArrayList<>();
    for (BackupChain chain : forward) {
      all.add(of(catalog, chain));
    }
    ChainRanking nearest =
        Collections.max(
            all,
            Comparator.comparingLong(ChainRanking::readAt)
                .thenComparingLong(ChainRanking::timeMillis));
    return all.stream()
        .max(
            Comparator.comparing((ChainRanking one) -> one.hasAccountsSeenBy(nearest))
                .thenComparing(one -> one.hasAccountsSeenBy(nearest) && !one.isInChange())
                .thenComparingLong(ChainRanking::readAt)
                .thenComparing(one -> one.hasReadTheSameAs(nearest))
                .thenComparing(ChainRanking::chain, PROVEN_FIRST))
        .map(ChainRanking::chain);
  }

  private static ChainRanking of(Catalog catalog, BackupChain chain) throws IOException {
    List<ObjectName> before =
        chain.needed().stream().filter(name -> name.to() <= chain.revision()).toList();
    ObjectName last = before.getLast();
    Optional<Label> base = catalog.findLabel(chain.folder(), chain.base());
    Optional<Label> read =
        last.equals(chain.base()) ? base : catalog.findLabel(chain.folder(), last);
    Optional<String> accounts = base.flatMap(label -> label.find("accounts"));
    return new ChainRanking(
        chain,
        last.to(),
        before.stream().mapToLong(name -> name.timeOrEpoch().toEpochMilli()).max().orElseThrow(),
        accounts,
        read.flatMap(ChainRanking::findAccountsSeen),
        last.kind() == ObjectKind.SEGMENT
            ? read.flatMap(SegmentMetadata::findWholeDigest)
            : Optional.empty(),
        accounts.isPresent() && findChange(catalog, chain, accounts.get()).isPresent());
  }

  private boolean hasAccountsSeenBy(ChainRanking other) {
    return other.accountsSeen.isEmpty() || accounts.equals(other.accountsSeen);
  }

  private boolean hasReadTheSameAs(ChainRanking other) {
    return accountsSeen.equals(other.accountsSeen)
        && (metadata.isEmpty() || other.metadata.isEmpty() || metadata.equals(other.metadata));
  }

  /// {@return the last segment of the run that saved a point's revision, if that run found other
  /// users or roles than the base has} They may have changed before or after the point.
  static Optional<ObjectName> findChange(Catalog catalog, BackupChain chain, String baseAccounts)
      throws IOException {
    if (chain.segments().isEmpty()) {
      return Optional.empty();
    }
    ObjectName end = chain.segments().getLast();
    // A run that saves several segments records the users in the last segment, which has a time.
    for (ObjectName next : chain.folder().all(ObjectKind.SEGMENT)) {
      if (end.time().isEmpty() && next.from() < next.to() && next.start().equals(end.end())) {
        end = next;
      }
    }
    boolean hasChanged =
        end.to() > chain.revision()
            && catalog
                .findLabel(chain.folder(), end)
                .flatMap(ChainRanking::findAccountsSeen)
                .filter(seen -> !seen.equals(baseAccounts))
                .isPresent();
    return hasChanged ? Optional.of(end) : Optional.empty();
  }

  static Optional<String> findAccountsSeen(Label label) {
    return label.find("accounts-seen").or(() -> label.find("accounts"));
  }
}
