package io.fireweed.format.v2;

import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberChange;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// The cluster's part of a store, laid out as [io.fireweed.format.schema.Membership] says.
///
/// A removal takes two indexes, every other change one, a change that etcd refuses none. Names of
/// in-order keys and the outcome of comparisons depend on that count.
///
/// Source: etcd 2.3.8, 3.4.23 and 3.5.30, membership.
public record StoreMembers(Store store) {
  private static final StorePath MEMBERS = StorePath.of("/0/members");
  private static final StorePath REMOVED = StorePath.of("/0/removed_members");
  private static final StorePath VERSION = StorePath.of("/0/version");
  private static final String RAFT_ATTRIBUTES = "raftAttributes";
  private static final String ATTRIBUTES = "attributes";
  private static final Origin WHERE = new Origin("members of the v2 store", 0);

  public List<MemberRow> rows() {
    return store.root().find(MEMBERS).stream()
        .flatMap(members -> members.children().stream())
        .flatMap(member -> MemberId.findHex(member.name.toUtf8()).flatMap(this::find).stream())
        .toList();
  }

  public Optional<EtcdVersion> version() {
    return store.root().find(VERSION).flatMap(node -> EtcdVersion.find(node.value.toUtf8()));
  }

  /// Makes it the store of a new cluster of one, which has no version yet.
  public void refound(MemberRow only) {
    for (StorePath path : List.of(MEMBERS, REMOVED, VERSION)) {
      store.root().find(path).ifPresent(store::delete);
    }
    add(only);
  }

  public void setVersion(Bytes version) {
    store.set(VERSION, version);
  }

  void setAttributes(MemberId id, Bytes json) {
    if (store.root().find(path(id)).isPresent()) {
      store.set(path(id).child(ATTRIBUTES), json);
    }
  }

  void change(ConfChange change, Origin where) {
    MemberId id = new MemberId(change.nodeId());
    StorePath removed = REMOVED.child(id.toString());
    if (store.root().find(removed).isPresent()) {
      return;
    }
    Optional<MemberRow> known = find(id);
    switch (change.type()) {
      case ADD_NODE, ADD_LEARNER_NODE -> {
        MemberChange asked = MemberChange.decode(change.context().segment(), where);
        if (asked.intent() == MemberChange.Intent.PROMOTE) {
          known
              .filter(StoreMembers::isLearner)
              .ifPresent(row -> update(row.withRole(MemberRow.Role.VOTER)));
        } else if (known.isEmpty() && mayJoin(asked.member())) {
          add(asked.member());
        }
      }
      case UPDATE_NODE -> {
        MemberRow asked = MemberRow.decode(change.context().segment(), where);
        if (hasFreeUrls(asked)) {
          update(asked);
        }
      }
      case REMOVE_NODE -> {
        if (known.isPresent()) {
          store.root().find(path(id)).ifPresent(store::delete);
          store.set(removed, Bytes.EMPTY);
        }
      }
    }
  }

  private boolean mayJoin(MemberRow row) {
    return hasFreeUrls(row)
        && !(isLearner(row) && rows().stream().anyMatch(StoreMembers::isLearner));
  }

  private boolean hasFreeUrls(MemberRow row) {
    return rows().stream()
        .filter(other -> !other.id().equals(row.id()))
        .allMatch(other -> Collections.disjoint(other.peerUrls(), row.peerUrls()));
  }

  private static boolean isLearner(MemberRow row) {
    return row.role() == MemberRow.Role.LEARNER;
  }

  private void add(MemberRow row) {
    store.set(path(row.id()).child(RAFT_ATTRIBUTES), raftAttributes(row));
  }

  private void update(MemberRow row) {
    leaf(row.id(), RAFT_ATTRIBUTES)
        .ifPresent(node -> store.update(node, raftAttributes(row), StoreNode.NEVER));
  }

  /// They are a member's row without its attributes and its id, which comes first.
  private static Bytes raftAttributes(MemberRow row) {
    String json = row.withAttributes(MemberAttributes.NONE).value().toUtf8();
    return Bytes.ofUtf8("{" + json.substring(json.indexOf(',') + 1));
  }

  private Optional<MemberRow> find(MemberId id) {
    String head = "{\"id\":" + Long.toUnsignedString(id.value()) + ",";
    MemberAttributes attributes =
        leaf(id, ATTRIBUTES)
            .map(node -> MemberAttributes.decode(node.value.segment(), WHERE))
            .orElse(MemberAttributes.NONE);
    return leaf(id, RAFT_ATTRIBUTES)
        .map(node -> Bytes.ofUtf8(node.value.toUtf8().replaceFirst("\\{", head)))
        .map(json -> MemberRow.decode(json.segment(), WHERE).withAttributes(attributes));
  }

  private Optional<StoreNode> leaf(MemberId id, String name) {
    return store.root().find(path(id).child(name));
  }

  private static StorePath path(MemberId id) {
    return MEMBERS.child(id.toString());
  }
}
