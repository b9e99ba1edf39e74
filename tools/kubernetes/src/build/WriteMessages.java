import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/// A step of the build: writes the names, numbers and types of Kubernetes' fields, in the form that
/// `Schema` reads. They come from the descriptors in `client-java-proto`, which need not ship then.
///
/// Arguments: that jar, which is on the class path too, and the file to write.
final class WriteMessages {
  private static final List<String> SCALARS = List.of("string", "bytes", "bool", "int32", "int64");

  private final Map<String, String> lines = new TreeMap<>();

  void main(String[] arguments) throws Exception {
    Path file = Path.of(arguments[1]);
    String title = "# From " + Path.of(arguments[0]).getFileName() + "\n";
    // A newer file would mean a newer jar, and every module above this one would be compiled again.
    if (isFresh(file, title)) {
      return;
    }
    try (JarFile jar = new JarFile(arguments[0])) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().matches("io/kubernetes/client/proto/\\w+\\.class")) {
          Class<?> outer = Class.forName(entry.getName().replace(".class", "").replace('/', '.'));
          addKinds((FileDescriptor) outer.getMethod("getDescriptor").invoke(null));
        }
      }
    }
    if (!lines.containsKey("core.v1.Pod")) {
      throw new IllegalStateException(arguments[0] + " expected the message of a Pod, found none");
    }
    Files.createDirectories(file.getParent());
    Files.writeString(file, title + String.join("\n", lines.values()) + "\n");
  }

  private static boolean isFresh(Path file, String title) throws IOException {
    Path source = Path.of(System.getProperty("jdk.launcher.sourcefile"));
    return Files.exists(file)
        && Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(source)) > 0
        && Files.readString(file).startsWith(title);
  }

  /// What can be stored has the metadata of an object.
  private void addKinds(FileDescriptor file) {
    for (Descriptor message : file.getMessageTypes()) {
      FieldDescriptor metadata = message.findFieldByName("metadata");
      if (file.getPackage().startsWith("k8s.io.api.")
          && metadata != null
          && metadata.getType() == FieldDescriptor.Type.MESSAGE
          && metadata.getMessageType().getName().equals("ObjectMeta")) {
        add(message);
      }
    }
  }

  /// {@return the last three parts of its name, such as `apps.v1.Deployment`}
  private String add(Descriptor message) {
    String name = message.getFullName().replaceFirst(".*\\.(\\w+\\.\\w+\\.\\w+)$", "$1");
    if (lines.putIfAbsent(name, name) == null) {
      StringBuilder line = new StringBuilder(name);
      for (FieldDescriptor field : message.getFields()) {
        line.append(' ').append(field.getNumber()).append(':').append(field.getName()).append(':');
        line.append(field.isMapField() ? "=" : field.isRepeated() ? "*" : "");
        line.append(type(field.isMapField() ? field.getMessageType().findFieldByNumber(2) : field));
      }
      lines.put(name, line.toString());
    }
    return name;
  }

  private String type(FieldDescriptor field) {
    if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      return add(field.getMessageType());
    }
    String scalar = field.getType().name().toLowerCase(Locale.ROOT);
    if (!SCALARS.contains(scalar) || field.isPacked()) {
      throw new IllegalStateException(
          field.getFullName() + " expected one of " + SCALARS + ", not packed, found " + scalar);
    }
    return scalar;
  }
}
