package io.fireweed.backup.check.histories;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.AuthState;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// Finds out whether a cluster lacks changes of users or roles that some machine's backup has seen.
///
/// Callers load the heads first and then make a linearizable read, so that a member which merely
/// lags is not reported.
public final class LostUsers {
  private final ObservedCluster observed;
  private final AnsweringMember member;
  private final Keys keys;
  private Optional<Long> revision = Optional.empty();
  private boolean hasAsked;

  public LostUsers(ObservedCluster observed, Keys keys) {
    this.observed = observed;
    this.member = observed.now().member();
    this.keys = keys;
  }

  boolean areIn(Folder folder) {
    long saved = folder.head().flatMap(Head::findKnownAuthRevision).orElse(0L);
    if (saved <= 1) {
      return false;
    }
    if (!hasAsked) {
      revision = findRevision();
      hasAsked = true;
    }
    if (revision.isEmpty() || revision.get() > saved) {
      return false;
    }
    return revision.get() < saved || differAtSameRevision(folder.head().orElseThrow(), saved);
  }

  private Optional<Long> findRevision() {
    String accounts = observed.freshness().accounts();
    return AuthState.findRevision(accounts, member)
        .or(() -> AuthState.findRevisionInMetrics(accounts, observed.cluster(), member));
  }

  /// {@return whether the cluster has other users or roles than a backup with the same auth
  /// revision} A member started with `--force-new-cluster` may have made as many changes as it has
  /// missed. The check costs a call for each user and role, so it runs only if the cluster has
  /// shrunk to one member.
  private boolean differAtSameRevision(Head head, long saved) {
    if (observed.metadata().members().size() > 1
        || head.addresses().size() < 2
        || !head.accountsSeen().equals(head.accounts())) {
      return false;
    }
    if (!AuthState.isFromLists(head.accounts())) {
      return !AuthState.isFromLists(observed.freshness().accounts())
          && AuthState.areLost(head, saved, member, keys);
    }
    Optional<Bytes> lists = AuthState.findListsFor(head, member);
    return lists.isPresent()
        && !AuthState.canLeadTo(
            head.accounts(),
            lists.get(),
            AuthState.isEnabled(observed.cluster().options(), member),
            keys)
        && findRevision().equals(Optional.of(saved));
  }
}
