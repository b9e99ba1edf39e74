package io.fireweed.setup.kit;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.NamedOutput;
import io.fireweed.settings.PortableSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// The installer bundle: an archive that sets up backups on a machine without network, package
/// manager or JDK.
///
/// It holds the script `install` and a folder `fireweed-kit` with `programs`, `config` and `units`.
public record InstallKit(Installation installation, PortableSettings configuration) {
  private static final String FOLDER = "fireweed-kit/";
  private static final String TIMER = "fireweed-backup.timer";
  private static final Bytes ELF_MAGIC = Bytes.ofUtf8("\177ELF");

  /// Writes the archive whole or not at all. {@return notes for the operator}
  public List<String> write(Path output, InstantSource clock) throws IOException {
    List<String> notes = new ArrayList<>(configuration.notes());
    Optional<Path> rclone = configuration.needsRclone() ? findRclone() : Optional.empty();
    if (configuration.needsRclone() && rclone.isEmpty()) {
      notes.add("each machine needs rclone: the PATH has none that can be copied");
    }
    if (!installation.hasCaches()) {
      notes.add(
          "its programs start slowly: only a kit from a package or the tarball has their caches");
    }
    try (AtomicFile file = AtomicFile.create(new LocalDisk(), output)) {
      try (TarWriter tar =
              new TarWriter(new QuickGzip(NamedOutput.open(file.file().path())), clock);
          InputStream script = InstallKit.class.getResourceAsStream("install")) {
        for (Map.Entry<String, Bytes> entry : configuration.files().entrySet()) {
          tar.add(FOLDER + "config/" + entry.getKey(), TarWriter.SECRET, entry.getValue());
        }
        addUnits(tar);
        installation.addTo(tar, FOLDER + "programs/");
        if (rclone.isPresent()) {
          tar.addTree(FOLDER + "rclone", rclone.get());
        }
        // The script comes last, so that an archive that was cut on its way has nothing to run.
        tar.add(
            "install", TarWriter.PROGRAM, Bytes.of(Objects.requireNonNull(script).readAllBytes()));
      }
      file.publish();
    }
    return notes;
  }

  private void addUnits(TarWriter tar) throws IOException {
    long millis = configuration.settings().schedule().every().toMillis();
    String every = millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    for (Path unit : new LocalDisk().list(installation.units())) {
      String name = String.valueOf(unit.getFileName());
      if (name.startsWith("fireweed-") && name.matches(".*\\.(service|timer|conf)")) {
        String text = Files.readString(unit);
        tar.add(
            FOLDER + "units/" + name,
            TarWriter.PUBLIC,
            Bytes.ofUtf8(
                name.equals(TIMER)
                    ? text.replaceFirst("(?m)^OnUnitActiveSec=.*", "OnUnitActiveSec=" + every)
                    : text));
      }
    }
  }

  /// A wrapper script, or the link of a snap, is of no use on another machine.
  private Optional<Path> findRclone() throws IOException {
    for (String folder :
        configuration.settings().environment().getOrDefault("PATH", "").split(":", -1)) {
      Path program = Path.of(folder, "rclone");
      if (program.isAbsolute()
          && Files.isRegularFile(program)
          && Files.isExecutable(program)
          && program.toRealPath().endsWith("rclone")) {
        try (InputStream in = Files.newInputStream(program)) {
          if (Bytes.of(in.readNBytes(4)).equals(ELF_MAGIC)) {
            return Optional.of(program);
          }
        }
      }
    }
    return Optional.empty();
  }

  private static final class QuickGzip extends GZIPOutputStream {
    QuickGzip(OutputStream out) throws IOException {
      super(out, 1 << 16);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
