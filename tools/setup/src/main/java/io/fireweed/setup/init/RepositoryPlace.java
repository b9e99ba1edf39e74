package io.fireweed.setup.init;

import io.fireweed.archive.object.Repository;
import io.fireweed.format.text.RawWords;
import io.fireweed.store.Locations;
import java.io.IOException;

/// A repository that a workflow makes or keeps.
///
/// @param isNew whether the repository did not exist when the workflow began
public record RepositoryPlace(Repository repository, boolean isNew) {

  /// {@return a location as a configuration must name it} In a configuration, a relative path would
  /// start from that file's folder.
  public static String absolute(String word) {
    return Locations.isLocation(word) && !word.matches("(?is)file:[^/].*")
        ? word
        : "file:" + RawWords.path(word.replaceFirst("(?i)^file:", "")).toAbsolutePath().normalize();
  }

  public String location() {
    return repository.store().location();
  }

  static RepositoryPlace of(Repository repository) throws IOException {
    return new RepositoryPlace(repository, !repository.isInitialized());
  }
}
