package io.fireweed.it.fuzz;

import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.RevisionTimes;
import io.fireweed.archive.object.SmallObject;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.fuzz.ChangedRepository.Recordings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// One compressed object of a repository, with its label and its body: rows, a hash or saved files.
public final class ObjectsFuzzTarget implements FuzzTarget {
  private final Recordings recordings;

  /// The path of one recorded segment.
  private final String segment;

  public ObjectsFuzzTarget() throws IOException {
    recordings =
        Recordings.of(
            Seeds.REPOSITORIES + "repository-1.zip",
            Seeds.REPOSITORIES + "repository-1-ticks.zip",
            Seeds.REPOSITORIES + "repository-1-proofs.zip");
    addSavedFiles(recordings.all().getFirst());
    segment =
        recordings.all().getFirst().keySet().stream()
            .filter(path -> path.contains("/segment") && path.endsWith(".zst"))
            .findFirst()
            .orElseThrow();
  }

  /// Files are saved only in encrypted repositories, so the recorded ones are decrypted first.
  private static void addSavedFiles(SortedMap<String, Bytes> plain) throws IOException {
    SortedMap<String, Bytes> files = Seeds.filesIn(Seeds.REPOSITORIES + "repository-1-files.zip");
    Keys keys = Keys.NONE.withSecrets(files.get("encrypted.kit").toUtf8(), "the kit");
    Repository encrypted = new Repository(new MemoryStore(files), keys);
    for (String path : files.keySet().stream().filter(one -> one.contains("/files/")).toList()) {
      ChangedRepository set = new ChangedRepository(encrypted, path);
      try (OpenObject object = encrypted.open(set.folder(), set.findName().orElseThrow())) {
        SmallObject copy = SmallObject.of(object.label(), object, Keys.NONE);
        plain.put("prod/a/0/files/" + copy.name(), copy.content());
      }
    }
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>(recordings.seeds(path -> path.endsWith(".zst")));
    seeds.add(recordings.all().getFirst().get(segment).toArray());
    return seeds;
  }

  @Override
  public List<Reader> readers() {
    return List.of(input -> read(recordings.changedBy(input)), this::readAsStored);
  }

  /// The input is the file itself, with the frame of its label.
  private void readAsStored(byte[] input) throws IOException {
    MemoryStore store = new MemoryStore(new TreeMap<>(Map.of(segment, Bytes.of(input))));
    read(new ChangedRepository(new Repository(store, Keys.NONE), segment));
  }

  private static void read(ChangedRepository changed) throws IOException {
    ObjectName name = changed.findName().orElseThrow(() -> new NotFoundException("an object"));
    try (OpenObject object = changed.repository().open(changed.folder(), name)) {
      Label label = object.label();
      switch (name.kind()) {
        case SEGMENT, TICK -> readRows(object);
        case BASE -> {
          BaseRest.find(name, label);
          Position.of(label);
        }
        case WITNESS, PROOF, CHECKSUM -> Witness.of(label);
        case FILES -> readFiles(changed, name);
        case HISTORY, HOLE, RESTORE, EXPIRY -> object.finish();
      }
    }
  }

  private static void readRows(OpenObject object) throws IOException {
    RevisionTimes.of(object.label());
    SegmentReader rows = new SegmentReader(object, Keys.NONE);
    rows.metadata().withoutLeases();
    rows.metadata().leases();
    rows.finish(Row::userKey);
  }

  private static void readFiles(ChangedRepository changed, ObjectName name) throws IOException {
    StoredSet stored = new StoredSet(changed.folder().replaceFirst("files/$", ""), name);
    FileSet set = stored.readCompleted(changed.repository(), List.of(stored));
    set.over(set).stillLacking();
  }
}
