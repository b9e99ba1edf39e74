package io.fireweed.format.v2;

import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Applies log entries to a store. Requests of the v3 API leave it as it is.
///
/// | field of an entry's data | is |
/// |---|---|
/// | 2, the name of a method | part of a [StoreRequest] that stands alone |
/// | 2, anything else | a [StoreRequest] inside an `InternalRaftRequest` |
/// | 1300 | the cluster's version: 1 text |
/// | 1301 | a member's attributes: 1 id, 2 {1 name, 2 client URLs} |
///
/// Source: etcdserverpb of etcd 2.3.8 to 3.5.30.
public final class StoreReplay {
  private static final Set<String> METHODS = Set.of("PUT", "POST", "DELETE", "GET", "QGET", "SYNC");
  private static final int LONGEST_METHOD_BYTES = 6;

  /// From this release on the update of a directory fails.
  private static final EtcdVersion V3_5 = new EtcdVersion(3, 5, 0);

  /// etcd looks for this anywhere in a path, even in that of a client's key.
  private static final Pattern ATTRIBUTES =
      Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

  private final Store store;
  private final StoreMembers members;
  private boolean hasUpdatedDirectory;

  public StoreReplay(Store store) {
    this.store = store;
    this.members = new StoreMembers(store);
  }

  /// Applies the next entry.
  ///
  /// @throws io.fireweed.format.fault.CorruptException if its data is no request
  public void apply(Entry entry) {
    Origin where = new Origin("entry " + Long.toUnsignedString(entry.index()), 0);
    switch (entry.type()) {
      case NORMAL -> normal(entry.data(), where);
      case CONF_CHANGE -> members.change(ConfChange.decode(entry.data().segment(), where), where);
      case CONF_CHANGE_V2 -> {}
    }
  }

  /// {@return whether a directory was updated, and the cluster then went to 3.5} A member that read
  /// that entry again after its upgrade refused it, and counts otherwise since.
  public boolean isInDispute() {
    return hasUpdatedDirectory && refusesDirectoryUpdates();
  }

  private void normal(Bytes data, Origin where) {
    ProtoReader reader = new ProtoReader(data, where);
    while (reader.next()) {
      switch (reader.field()) {
        case 2 -> {
          Bytes content = reader.bytes();
          boolean isAlone =
              content.length() <= LONGEST_METHOD_BYTES && METHODS.contains(content.toUtf8());
          request(StoreRequest.decode(new ProtoReader(isAlone ? data : content, where)));
          return;
        }
        case 1300 ->
            texts(reader.bytes(), 1, where).forEach(v -> members.setVersion(Bytes.ofUtf8(v)));
        case 1301 -> attributes(reader.message(), where);
        default -> reader.skip();
      }
    }
  }

  private void request(StoreRequest request) {
    Matcher attributes = ATTRIBUTES.matcher(request.path.toUtf8());
    if (request.isSet() && attributes.find()) {
      MemberId.findHex(attributes.group(1))
          .ifPresent(id -> members.setAttributes(id, request.value));
    } else if (!store.updatesDirectory(request)) {
      store.apply(request);
    } else if (!refusesDirectoryUpdates()) {
      hasUpdatedDirectory = true;
      store.apply(request);
    }
  }

  private boolean refusesDirectoryUpdates() {
    return members.version().filter(version -> version.compareTo(V3_5) >= 0).isPresent();
  }

  private void attributes(ProtoReader reader, Origin where) {
    long id = 0;
    Bytes message = Bytes.EMPTY;
    while (reader.next()) {
      switch (reader.field()) {
        case 1 -> id = reader.varint();
        case 2 -> message = reader.bytes();
        default -> reader.skip();
      }
    }
    String name = String.join("", texts(message, 1, where));
    members.setAttributes(
        new MemberId(id), new MemberAttributes(name, texts(message, 2, where)).encode());
  }

  private static List<String> texts(Bytes message, int field, Origin where) {
    List<String> texts = new ArrayList<>();
    for (ProtoReader reader = new ProtoReader(message, where); reader.next(); ) {
      if (reader.field() == field) {
        texts.add(reader.bytes().toUtf8());
      } else {
        reader.skip();
      }
    }
    return texts;
  }
}
