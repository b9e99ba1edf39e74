package io.fireweed.recovery.kubeadm;

import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.EncryptionKeys;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import io.fireweed.kubernetes.meta.Encryption;
import io.fireweed.restore.files.MachineFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Holds this machine's keys against a restored point, before an API server sees it.
///
/// @param saved the files of the machines in the point's history
public record SecretKeys(KubeadmFolder folder, List<MachineFiles> saved, long revision) {
  private static final int MAX_KEYS = 100;

  /// The files of one machine, and the command that brings one of them back.
  private record Source(MachineFiles machine, StoredSet stored, FileSet set) {
    Advice restoring(Path file) {
      return Advice.toRun(
          "fireweed files restore REPO@rev:%d %s --root / --overwrite --machine %s --history %s"
              .formatted(
                  stored.name().to(),
                  ShellWord.of(file),
                  ShellWord.of(machine.machine()),
                  ShellWord.of(String.valueOf(Path.of(stored.history()).getFileName()))));
    }
  }

  public SecretKeys {
    saved = List.copyOf(saved);
  }

  /// {@return the keys with which the values of a db are encrypted}
  public static Set<Encryption> usedBy(ReadTx tx) {
    Set<Encryption> used = new LinkedHashSet<>();
    KeyValueView view = new KeyValueView();
    Optional<Cursor> rows = tx.findBucket(EtcdBucket.KEY.bytes()).map(Bucket::cursor);
    for (boolean found = rows.isPresent() && rows.get().first();
        found && used.size() < MAX_KEYS;
        found = rows.get().next()) {
      MemorySegment row = rows.get().value();
      if (view.parse(row, 0, row.byteSize())) {
        Encryption.find(
                Bytes.of(
                    view.value()
                        .asSlice(0, Math.min(view.valueLength(), Encryption.MAX_HEAD_BYTES))))
            .ifPresent(used::add);
      }
    }
    return used;
  }

  /// {@return what will not work as it did, and cannot be mended from the saved files alone}
  ///
  /// @throws RefusedException if values need a key that this machine lacks, and saved files have
  public List<Advice> check(Set<Encryption> used) throws IOException {
    List<Advice> warnings = new ArrayList<>();
    List<Source> sources = sources(warnings);
    Optional<Path> file = folder.findEncryptionConfiguration();
    EncryptionKeys here =
        file.isPresent() && Files.exists(file.get())
            ? EncryptionKeys.read(file.get())
            : EncryptionKeys.NONE;
    for (Encryption key : used) {
      if (!isSaved(key, here, sources) && !here.has(key)) {
        warnings.add(
            Advice.of(
                "values are encrypted with "
                    + told(key)
                    + ", which neither this machine nor the saved files have: the API server cannot read them"));
      }
    }
    Optional<StaticPod> server = folder.find(Component.API_SERVER);
    for (String flag : List.of("service-account-signing-key-file", "client-ca-file")) {
      Optional<Path> own =
          server.flatMap(pod -> folder.findPath(pod, flag)).filter(Files::isRegularFile);
      if (own.isPresent()) {
        findReplaced(own.get(), sources).ifPresent(warnings::add);
      }
    }
    return warnings;
  }

  /// Those at the point first, then those that may have replaced them just before it.
  private List<Source> sources(List<Advice> warnings) throws IOException {
    List<Source> sources = new ArrayList<>();
    for (boolean isNext : List.of(false, true)) {
      for (MachineFiles machine : saved) {
        Optional<StoredSet> stored =
            isNext ? machine.findChangeAround(revision) : Optional.of(machine.at(revision));
        try {
          if (stored.isPresent()) {
            sources.add(new Source(machine, stored.get(), machine.read(stored.get())));
          }
        } catch (CorruptException | RefusedException unread) {
          warnings.add(
              Advice.of(
                  "this machine's keys were not compared with saved ones: " + unread.getMessage()));
        }
      }
    }
    return sources;
  }

  private boolean isSaved(Encryption key, EncryptionKeys here, List<Source> sources) {
    for (Source source : sources) {
      for (SavedFile file : source.set().files()) {
        EncryptionKeys then = keysIn(file);
        if (then.has(key) && !here.hasSame(key, then)) {
          throw new RefusedException(
              Code.CLIENTS_NEED_ATTENTION,
              "the restored values are encrypted with "
                  + told(key)
                  + ", but the API server's encryption configuration "
                  + (here.has(key) ? "has another key of that name" : "lacks it")
                  + ". etcd runs, and the API server was not started",
              Advice.of("get that file back, then run this command again: ")
                  .and(source.restoring(file.path()))
                  .and("; or add the key yourself, and then: ")
                  .run("fireweed node start"));
        }
        if (then.has(key)) {
          return true;
        }
      }
    }
    return false;
  }

  private static EncryptionKeys keysIn(SavedFile file) {
    try {
      return file.content()
          .findUtf8()
          .filter(text -> text.contains("providers"))
          .map(text -> EncryptionKeys.parse(text, file.path()))
          .orElse(EncryptionKeys.NONE);
    } catch (RefusedException otherFile) {
      return EncryptionKeys.NONE;
    }
  }

  private static Optional<Advice> findReplaced(Path file, List<Source> sources) throws IOException {
    Bytes now = Bytes.of(Files.readAllBytes(file));
    List<Source> having =
        sources.stream().filter(source -> source.set().find(file).isPresent()).toList();
    return having.stream()
            .anyMatch(source -> source.set().find(file).orElseThrow().content().equals(now))
        ? Optional.empty()
        : having.stream()
            .findFirst()
            .map(
                source ->
                    Advice.of(
                            file
                                + " is another than at that point, so tokens or certificates from then may be refused; to get it back: ")
                        .and(source.restoring(file)));
  }

  private static String told(Encryption key) {
    return "the " + Bytes.ofUtf8(key.provider()) + " key " + Bytes.ofUtf8(key.keyName());
  }
}
