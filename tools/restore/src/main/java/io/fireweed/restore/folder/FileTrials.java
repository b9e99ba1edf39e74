package io.fireweed.restore.folder;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.store.Step;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Tries to read files, and tells a damaged snapshot from a file that was never meant to be one.
///
/// Where the names leave that open, the largest other file of the series decides. If that one tells
/// nothing either, a file that is cut is damaged, and a whole one with other content is not.
final class FileTrials {
  private final FolderReader reader;
  private final Map<ListedFile, String> damage = new LinkedHashMap<>();
  private final Map<ListedFile, String> sideFiles = new LinkedHashMap<>();
  private final Set<String> sideSeries = new HashSet<>();
  private final Set<String> snapshotSeries = new HashSet<>();
  private Optional<RefusedException> keyLack = Optional.empty();
  private int count;

  FileTrials(FolderReader reader) {
    this.reader = reader;
  }

  /// {@return the result of reading a file, unless the file is of no use}
  ///
  /// @throws RefusedException if room is lacking, or the key of what surely is a snapshot
  <T> Optional<T> attempt(ListedFile file, Step<T> reading) throws IOException {
    count++;
    try {
      T result = reading.run();
      snapshotSeries.add(file.shape().series());
      return Optional.of(result);
    } catch (CorruptException | UnsupportedException | NotFoundException unusable) {
      if (isDamage(file, unusable)) {
        damage.put(file, reader.describe(file, FailureText.of(unusable)));
      } else {
        noteSideFile(file, unusable);
      }
    } catch (RefusedException refused) {
      if (!isKeyLack(refused) || isMeant(file)) {
        throw refused;
      }
      keyLack = keyLack.or(() -> Optional.of(refused));
      noteSideFile(file, refused);
    }
    return Optional.empty();
  }

  static boolean isKeyLack(RefusedException refused) {
    return refused.code().equals(Optional.of(Code.KEYS_NEEDED));
  }

  private void noteSideFile(ListedFile file, Fault cause) {
    sideFiles.put(file, reader.describe(file, FailureText.of(cause)));
    sideSeries.add(file.shape().series());
  }

  private boolean isMeant(ListedFile file) {
    return snapshotSeries.contains(file.shape().series())
        || reader.folder().seriesOf(file).isSure();
  }

  private boolean isDamage(ListedFile file, Fault failure) throws IOException {
    if (isMeant(file)) {
      return true;
    }
    Optional<ListedFile> witness =
        reader.folder().seriesOf(file).files().stream()
            .filter(other -> !other.equals(file) && other.sizeBytes() > 0 && isUntried(other))
            .max(Comparator.comparingLong(ListedFile::sizeBytes));
    if (witness.isPresent()) {
      count++;
      try (OpenedFile _ = reader.openSound(witness.get())) {
        snapshotSeries.add(file.shape().series());
        return true;
      } catch (UnsupportedException other) {
        return false;
      } catch (CorruptException | NotFoundException | RefusedException unread) {
        // That file gives no evidence either way.
      }
    }
    return !(failure instanceof UnsupportedException);
  }

  /// {@return whether nothing is known against a file}
  boolean isUntried(ListedFile file) {
    return !damage.containsKey(file) && !isSideFile(file);
  }

  boolean isSideFile(ListedFile file) {
    return sideSeries.contains(file.shape().series());
  }

  /// {@return what is wrong with each damaged snapshot, in words that begin with its name}
  Map<ListedFile, String> damage() {
    return damage;
  }

  /// {@return the same for the file that has shown each series to be of something else}
  Map<ListedFile, String> sideFiles() {
    return sideFiles;
  }

  /// {@return how many files have been opened}
  int count() {
    return count;
  }

  /// Refuses if a file could not be decrypted. It is called if no snapshot was found, because the
  /// encrypted file was then probably meant.
  void requireNoKeyLack() {
    if (keyLack.isPresent()) {
      throw keyLack.get();
    }
  }
}
