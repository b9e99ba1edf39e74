package io.fireweed.cli.packaging;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/// `StartJar JAR COPY PATTERN MAIN...`: copies a jar, without those libraries on its `Class-Path`
/// that hold a file whose path the pattern is found in. Fails if one of the main classes needs
/// them.
///
/// The first search for a service or a missing class opens every jar of the class path, so a
/// program pays at each start for libraries that it never calls.
final class StartJar {
  private StartJar() {}

  static void main(String[] args) throws IOException {
    write(Path.of(args[0]), Path.of(args[1]), Pattern.compile(args[2]));
    for (String main : List.of(args).subList(3, args.length)) {
      ClassPathCheck.require(Path.of(args[1]), main);
    }
  }

  private static void write(Path original, Path copy, Pattern unused) throws IOException {
    try (JarFile jar = new JarFile(original.toFile())) {
      Manifest manifest = new Manifest(jar.getManifest());
      Attributes main = manifest.getMainAttributes();
      List<String> kept = new ArrayList<>();
      for (String library : main.getValue(Attributes.Name.CLASS_PATH).split(" +")) {
        if (!holds(original.resolveSibling(library), unused)) {
          kept.add(library);
        }
      }
      main.put(Attributes.Name.CLASS_PATH, String.join(" ", kept));
      try (JarOutputStream out =
          new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)), manifest)) {
        for (JarEntry entry : jar.stream().toList()) {
          if (!entry.getName().equals(JarFile.MANIFEST_NAME)) {
            out.putNextEntry(entry);
            jar.getInputStream(entry).transferTo(out);
          }
        }
      }
    }
  }

  private static boolean holds(Path library, Pattern path) throws IOException {
    try (JarFile jar = new JarFile(library.toFile())) {
      return jar.stream().map(JarEntry::getName).anyMatch(path.asPredicate());
    }
  }
}
