package io.fireweed.server.discovery;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// What a discovery service keeps under one token. An [IOException] is worth another try.
interface Registry extends AutoCloseable {
  /// @param id of a member, in hex
  /// @param urls `NAME=URL` pairs between commas
  /// @param order rises with each registration
  record Registration(String id, String urls, long order) {}

  /// {@return how many members the cluster begins with, as it was written}
  Optional<String> findSize() throws IOException;

  List<Registration> registrations() throws IOException;

  /// Leaves a registration that is there as it is.
  void register(String id, String urls) throws IOException;

  @Override
  void close();

  /// {@return the end of a discovery, in etcd's words}
  static RefusedException refusal(String why, String hint) {
    return refusal(why, Advice.of(hint));
  }

  static RefusedException refusal(String why, Advice hint) {
    return new RefusedException("failed to join discovery cluster (" + why + ")", hint);
  }
}
