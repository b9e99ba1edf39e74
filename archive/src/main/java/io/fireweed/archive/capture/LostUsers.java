package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.wire.Bytes;
import java.util.Optional;

/// Whether a cluster lacks changes of users or roles that some machine's head has seen.
///
/// The heads are read first, then comes a linearizable read, and then this asks the member.
final class LostUsers {
  private final Present present;
  private final AnsweringMember member;
  private final Keys keys;
  private Optional<Long> revision = Optional.empty();
  private boolean hasAsked;

  LostUsers(Present present, Keys keys) {
    this.present = present;
    this.member = present.now().member();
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
    return revision
        .filter(
            now -> now < saved || (now == saved && hasOthers(folder.head().orElseThrow(), saved)))
        .isPresent();
  }

  private Optional<Long> findRevision() {
    String accounts = present.staleness().accounts();
    return Accounts.findRevision(accounts, member)
        .or(() -> Accounts.findCounted(accounts, present.cluster(), member));
  }

  /// A forced member may have made as many changes as it has missed. Only then is that worth a
  /// call for each user and role.
  private boolean hasOthers(Head head, long saved) {
    if (present.surroundings().members().size() > 1
        || head.addresses().size() < 2
        || !head.accountsSeen().equals(head.accounts())) {
      return false;
    }
    if (!Accounts.isOfLists(head.accounts())) {
      return !Accounts.isOfLists(present.staleness().accounts())
          && Accounts.areLost(head, saved, member, keys);
    }
    Optional<Bytes> lists = Accounts.findListsFor(head, member);
    return lists.isPresent()
        && !Accounts.canLeadTo(
            head.accounts(), lists.get(), Accounts.isOn(present.cluster().options(), member), keys)
        && findRevision().equals(Optional.of(saved));
  }
}
