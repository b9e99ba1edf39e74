package io.fireweed.it.runner;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fireweed.format.disk.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/// The folder of one run, with a file for each finished class. An interrupted run goes on from it.
final class Reports {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path folder;
  private final List<ClassReport> finished = new ArrayList<>();

  private Reports(Path folder) {
    this.folder = folder;
  }

  /// Keeps what the folder holds only if it is of an unfinished run with the same `subject`.
  ///
  /// @param subject names the code and the settings that are tested
  static Reports open(Path folder, String subject) throws IOException {
    Reports reports = new Reports(folder);
    if (Files.exists(reports.mark()) && Files.readString(reports.mark()).equals(subject)) {
      for (Path file : new LocalDisk().list(folder)) {
        if (file.toString().endsWith(".json")) {
          reports.finished.add(JSON.readValue(file.toFile(), ClassReport.class));
        }
      }
    } else {
      new LocalDisk().deleteTree(Files.createDirectories(folder));
      Files.createDirectory(folder);
      Files.writeString(reports.mark(), subject);
    }
    return reports;
  }

  List<ClassReport> finished() {
    return List.copyOf(finished);
  }

  /// Writes it whole or not at all.
  void add(ClassReport report) {
    try {
      Path next = folder.resolve("next");
      JSON.writerWithDefaultPrettyPrinter().writeValue(next.toFile(), report);
      Files.move(
          next, folder.resolve(report.className() + ".json"), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    finished.add(report);
  }

  /// The next run begins anew.
  void end() throws IOException {
    Files.delete(mark());
  }

  private Path mark() {
    return folder.resolve("unfinished");
  }
}
