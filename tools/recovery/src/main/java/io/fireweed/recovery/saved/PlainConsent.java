package io.fireweed.recovery.saved;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Decides whether a machine without keys may make a repository, which would hold every Secret in
/// the clear.
///
/// The operator has agreed to that by setting `FIREWEED_ENCRYPT=false`, or by already having such a
/// repository. The two repositories of a configuration share their keys, so either one decides for
/// the other.
///
/// @param environment the variables for the storage
/// @param locations the place of the new repository, and the one that shares its keys
public record PlainConsent(Map<String, String> environment, List<String> locations) {
  private static final String VARIABLE = "FIREWEED_ENCRYPT";

  public PlainConsent {
    environment = Map.copyOf(environment);
    locations = List.copyOf(locations);
  }

  /// {@return whether the operator has agreed}
  ///
  /// @throws io.fireweed.format.fault.RefusedException if a place has an encrypted repository
  public boolean isGiven() throws IOException {
    if (environment.getOrDefault(VARIABLE, "").equalsIgnoreCase("false")) {
      return true;
    }
    for (String location : locations) {
      try (ObjectStore store = Stores.open(location, environment)) {
        if (new Repository(store, Keys.NONE).exists()) {
          return true;
        }
      }
    }
    return false;
  }

  /// Refuses to make this repository if it has no keys, unless the operator has agreed.
  public void requireFor(Repository repository) throws IOException {
    if (!repository.keys().hasRecipient() && !isGiven()) {
      throw new NotFoundException(
          Code.BACKUPS_NOT_FOUND,
          "cannot back up: %s has no repository, and a new one would not be encrypted; nothing was stored"
              .formatted(repository.store().location()),
          Advice.of("correct the location or mount its disk, or make an encrypted repository: ")
              .runAnywhere("fireweed init REPO --output recovery-kit.txt")
              .and("; or let everyone who can read that place read every key and value: ")
              .runAnywhere("fireweed init REPO --encrypt=false"));
    }
  }

  /// Leaves out the variables, which may hold credentials.
  @Override
  public String toString() {
    return "consent to a repository without encryption";
  }
}
