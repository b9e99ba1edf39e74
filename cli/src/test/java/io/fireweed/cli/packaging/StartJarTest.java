package io.fireweed.cli.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("packages")
class StartJarTest {
  @TempDir Path lib;

  @BeforeEach
  void install() throws IOException {
    jar("cli.jar", "own.jar unused.jar used.jar", "io.fireweed.Main", "io.fireweed.Own");
    jar("own.jar", "", "io.fireweed.Own", "used.Library");
    jar("used.jar", "", "used.Library", "optional.Library");
    jar("unused.jar", "", "unused.Library", "java.lang.Object");
  }

  @Test
  void theCopyNamesTheOtherLibrariesInTheirOrder() throws IOException {
    try (JarFile copy = new JarFile(copyWithout("^unused/"))) {
      assertThat(copy.getManifest().getMainAttributes().getValue("Class-Path"))
          .isEqualTo("own.jar used.jar");
      assertThat(copy.getEntry("io/fireweed/Main.class")).isNotNull();
    }
  }

  @Test
  void aLibraryThatTheProgramReachesCannotBeLeftOut() {
    assertThatThrownBy(() -> copyWithout("^used/"))
        .hasMessageContaining("expected used/Library, which io.fireweed.Main needs");
  }

  @Test
  void aLibraryOfAzureIsNamedByACopyWithoutItsSignature() throws IOException {
    jar("unused.jar", "", "com.azure.Library", "java.lang.Object");
    try (FileSystem library = FileSystems.newFileSystem(lib.resolve("unused.jar"))) {
      Files.writeString(library.getPath("META-INF/MAKER.SF"), "");
    }
    try (JarFile copy = new JarFile(copyWithout("^nothing/"));
        JarFile unsigned = new JarFile(lib.resolve("fireweed-start-unused.jar").toFile())) {
      assertThat(copy.getManifest().getMainAttributes().getValue("Class-Path"))
          .isEqualTo("own.jar fireweed-start-unused.jar used.jar");
      assertThat(unsigned.stream().map(JarEntry::getName))
          .containsExactly(JarFile.MANIFEST_NAME, "com/azure/Library.class");
    }
  }

  private String copyWithout(String pattern) throws IOException {
    String copy = lib.resolve("start.jar").toString();
    StartJar.main(
        new String[] {lib.resolve("cli.jar").toString(), copy, pattern, "io.fireweed.Main"});
    return copy;
  }

  private void jar(String name, String classPath, String type, String supertype)
      throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
    try (JarOutputStream out =
        new JarOutputStream(Files.newOutputStream(lib.resolve(name)), manifest)) {
      out.putNextEntry(new JarEntry(type.replace('.', '/') + ".class"));
      out.write(
          ClassFile.of()
              .build(ClassDesc.of(type), made -> made.withSuperclass(ClassDesc.of(supertype))));
    }
  }
}
