package io.fireweed.archive.store;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// Objects as files below a directory.
final class FileStore implements ObjectStore {
  private final Disk disk = new LocalDisk();
  private final Path root;

  FileStore(Path root) {
    this.root = root.toAbsolutePath();
  }

  @Override
  public String location() {
    return "file:" + root;
  }

  @Override
  public List<Entry> list(String folder) throws IOException {
    List<Entry> entries = new ArrayList<>();
    if (disk.exists(root.resolve(folder))) {
      for (Path path : disk.list(root.resolve(folder))) {
        String name = folder + path.getFileName();
        if (Files.isDirectory(path)) {
          entries.addAll(list(name + "/"));
        } else {
          entries.add(new Entry(name, path.toFile().length()));
        }
      }
    }
    return entries;
  }

  @Override
  public boolean exists(String name) throws IOException {
    return disk.exists(root.resolve(name));
  }

  @Override
  public InputStream open(String name) throws IOException {
    if (!exists(name)) {
      throw new NotFoundException(location() + "/" + name + ": expected an object, found none");
    }
    return Files.newInputStream(root.resolve(name));
  }

  @Override
  public void put(String name, Path file) throws IOException {
    put(name, Bytes.of(Files.readAllBytes(file)));
  }

  @Override
  public void put(String name, Bytes content) throws IOException {
    Path folder = root.resolve(name).resolveSibling("");
    disk.createDirectories(folder);
    Path part = Files.createTempFile(folder, ".", AtomicFile.PART);
    Files.write(part, content.toArray(), StandardOpenOption.SYNC, StandardOpenOption.WRITE);
    disk.replace(part, root.resolve(name));
    disk.forceDirectory(folder);
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(root.resolve(name));
  }

  @Override
  public void close() {}
}
