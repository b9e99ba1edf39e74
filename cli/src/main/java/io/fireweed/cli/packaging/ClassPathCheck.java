package io.fireweed.cli.packaging;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/// Proves that a jar and its `Class-Path` hold every class that a program's own code can name. What
/// libraries need of each other is not followed, since much of that is optional.
final class ClassPathCheck {
  private ClassPathCheck() {}

  /// Follows the references from the class `main` on.
  ///
  /// @throws IOException if a class is missing
  static void require(Path jar, String main) throws IOException {
    URL[] path = {jar.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
      Set<String> seen = new HashSet<>();
      Queue<String> open = new ArrayDeque<>(List.of(main.replace('.', '/')));
      while (!open.isEmpty()) {
        String name = open.remove();
        try (InputStream file = loader.getResourceAsStream(name + ".class")) {
          if (file == null) {
            throw new IOException(
                "%s: expected %s, which %s needs, found none; hint: keep its library in packaging/train, or its module in packaging/runtime"
                    .formatted(jar, name, main));
          }
          if (name.startsWith("io/fireweed/")) {
            namedIn(file.readAllBytes()).stream().filter(seen::add).forEach(open::add);
          }
        }
      }
    }
  }

  private static List<String> namedIn(byte[] classFile) {
    List<String> names = new ArrayList<>();
    for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
      if (entry instanceof ClassEntry named && !named.asSymbol().isArray()) {
        names.add(named.asInternalName());
      }
    }
    return names;
  }
}
