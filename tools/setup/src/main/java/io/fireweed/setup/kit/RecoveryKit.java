package io.fireweed.setup.kit;

import io.fireweed.archive.object.KeyMentions;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.PastedText;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.KitKeys;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a restore needs besides the repository, as an age identity file with comments.
///
/// @param locations of the repository, and of a second if there is one
/// @param keys absent without encryption
/// @param identities the secret keys; none if the operator has their own
/// @param retired one of the [KeyMentions] for each public key of the kits that this one replaces
/// @param needed see [KitKeys]
/// @param opensNew whether one of the secret keys belongs to a recipient
public record RecoveryKit(
    List<String> locations,
    Optional<WritingKeys> keys,
    List<String> identities,
    List<String> retired,
    List<List<String>> needed,
    boolean opensNew,
    Setup setup) {
  /// What the backups are of.
  public enum Setup {
    ANY_ETCD,
    KUBEADM,
    /// Each machine saves its configuration and etcd's files, and can start and stop its member.
    DISCOVERED,
    /// The files are saved too, but another tool restores the data.
    BACKUP_ONLY
  }

  /// It reads no line twice, so that its time grows only with the size of the file.
  private static final Pattern LOCATION =
      Pattern.compile(
          "(?mi)^[^\\w\\r\\n]*+(?:Second repository, if that is lost|Repository):"
              + " *(\\S(?:.*\\S)?)");

  private static final String BACKING_UP =
      """
      Then back up the new cluster, on each machine:
        systemctl enable --now fireweed-agent

      """;

  /// A kit is shared, so a person's own key must stay out of it.
  private static final String OWN_KEY_ADVICE =
      "Do not add it. For a restore, name that of a recipient too:\n  --identity KEYFILE --identity ";

  private static final String FORMER_OWN_KEY_ADVICE =
      "Before a restore, add that of a recipient:\n  cat KEYFILE >>";

  public RecoveryKit {
    locations = List.copyOf(locations);
    identities = List.copyOf(identities);
    retired = List.copyOf(retired);
    needed = List.copyOf(needed);
  }

  /// The first kit of a repository.
  public RecoveryKit(
      List<String> locations, Optional<WritingKeys> keys, Optional<String> identity, Setup setup) {
    this(
        locations,
        keys,
        identity.stream().toList(),
        List.of(),
        List.of(),
        identity.isPresent(),
        setup);
  }

  /// {@return the newest secret key}
  public Optional<String> identity() {
    return identities.stream().findFirst();
  }

  /// Writes the kit to a new file. An existing file is accepted only if it holds this kit.
  public void writeTo(Path file) throws IOException {
    if (!Files.exists(file)) {
      String text = text(String.valueOf(file.getFileName()));
      try (AtomicFile atomic = AtomicFile.create(LocalDisk.allowingShares(), file)) {
        atomic.file().write(Bytes.ofUtf8(text).buffer(), 0);
        atomic.publish();
      }
    } else if (!isIn(file) && !withSecretsOf(file).isIn(file)) {
      throw new RefusedException(
          file + " already exists, and may hold other keys", "name another with --output");
    }
  }

  /// A repeated `init` makes its kit from the configuration, which lacks the secret keys.
  private RecoveryKit withSecretsOf(Path file) throws IOException {
    if (!identities.isEmpty() || keys.isEmpty()) {
      return this;
    }
    KitKeys found = KitKeys.in(KitText.read(file).text());
    return new RecoveryKit(
        locations,
        keys,
        found.identities(),
        found.retired(),
        found.needed(),
        found.opensNew(),
        setup);
  }

  /// {@return whether a file holds this kit, as this release or an earlier one wrote it}
  private boolean isIn(Path file) throws IOException {
    String text = text(String.valueOf(file.getFileName()));
    Bytes whole = Bytes.ofUtf8(text);
    if (Files.size(file) > whole.length()) {
      return false;
    }
    String former =
        text.replace(
            OWN_KEY_ADVICE.replace("\n", "\n# "), FORMER_OWN_KEY_ADVICE.replace("\n", "\n# "));
    return Stream.of(text, former, former.replace(comments(BACKING_UP), ""))
        .map(Bytes::ofUtf8)
        .anyMatch(Bytes.of(Files.readAllBytes(file))::equals);
  }

  /// {@return the repositories that a kit names; none if it is a bare identity}
  public static List<String> locationsIn(KitText kit) {
    return LOCATION.matcher(textOf(kit)).results().map(found -> found.group(1)).toList();
  }

  /// {@return the keys for writing of the newest kit among some files}
  public static WritingKeys keysIn(List<KitText> files) {
    return KitText.findWritingKeys(files)
        .orElseThrow(() ->
            new RefusedException(
                Code.KEYS_NEEDED,
                files.getLast() + " lacks the recipients and the link key of a recovery kit",
                "name the file that fireweed init or fireweed rekey wrote"));
  }

  /// {@return what the backups are of, going by the commands that the given kits advise}
  public static Setup setupIn(List<KitText> files) {
    String text = files.stream().map(RecoveryKit::textOf).collect(Collectors.joining());
    if (text.contains("node recover --identity")) {
      return text.contains("files restore ") ? Setup.DISCOVERED : Setup.KUBEADM;
    }
    return text.contains("--output snapshot.db") ? Setup.BACKUP_ONLY : Setup.ANY_ETCD;
  }

  private static String textOf(KitText kit) {
    return PastedText.plain(kit.text());
  }

  /// @param fileName what the commands in the text call the kit's file
  public String text(String fileName) {
    String location = locations.getFirst();
    String file = ShellWord.of(fileName);
    String reading = keys.isPresent() ? " --identity " + file : "";
    String second =
        locations.stream()
            .skip(1)
            .map(other -> "\nSecond repository, if that is lost: " + other)
            .collect(Collectors.joining());
    String access =
        locations.stream()
            .map(RecoveryKit::access)
            .distinct()
            .collect(Collectors.joining("\n  - "));
    String text =
        """
        Fireweed recovery kit. Keep it away from the cluster and from the repository.

        Repository: %s%s

        To restore, with the names and peer URLs of the new members and their release of etcd:
          fireweed points %s
          fireweed restore %s%s --members m1=http://10.0.0.1:2380 --format 3.x --output-dir restored

        %sKeep these with it; no backup holds them:
          - %s
          - fireweed.yaml, and the package or tarball of Fireweed
          - etcd's settings, its TLS certificates and keys, and the password of its user root
          - for Kubernetes: the file of --encryption-provider-config or its KMS key, the CAs
            and the service account key (/etc/kubernetes/pki); for k3s and RKE2 the server token

        """
            .formatted(
                location,
                second,
                ShellWord.of(location),
                ShellWord.of(location + "@latest"),
                reading,
                BACKING_UP,
                access);
    return comments(
            switch (setup) {
              case ANY_ETCD -> text;
              case KUBEADM -> forKubeadm(location, second, file, access);
              case DISCOVERED, BACKUP_ONLY -> forDiscovered(location, file, access);
            })
        + keys.map(writing -> encryption(writing, file))
            .orElseGet(() ->
                comments(
                    "Not encrypted: whoever can read the repository can read every key and value."));
  }

  private static String access(String location) {
    return switch (location.split(":", 2)[0]) {
      case "rclone" -> "rclone.conf with this remote, and its password if it has one";
      case "s3" -> "the store's endpoint and region, and credentials that can read the bucket";
      case "azblob" -> "the name of the storage account, and its key or a SAS token";
      default -> "which disk holds the repository, and how to mount it";
    };
  }

  private String encryption(WritingKeys writing, String file) {
    return comments(
            (retired.isEmpty()
                    ? "Each machine that backs up needs the next lines once. They cannot read a backup:\n"
                    : """
                    A machine with the old key is switched by the line that was printed with this kit.
                    Only a new machine needs the next lines, once. They cannot read a backup:
                    """)
                + "  sed -n 's/^#> //p' "
                + file
                + " >>/etc/fireweed/fireweed.yaml")
        // The first line is empty, for a file whose last one has no end.
        + ("\n" + writing.yaml())
            .lines()
            .map(line -> "#> " + line + "\n")
            .collect(Collectors.joining())
        + "#\n"
        + secrets(file);
  }

  private String secrets(String file) {
    List<String> lines = new ArrayList<>();
    if (!retired.isEmpty()) {
      lines.add("This kit replaces those with the public keys that end like these:");
      retired.forEach(mention -> lines.add("  " + mention));
      lines.add(
          needed.isEmpty()
              ? "It holds their secret keys, for the older backups."
              : "Some older backups need secret keys that it lacks. Keep one for each of these lines:");
      needed.forEach(ends -> lines.add("  " + KeyMentions.needed(ends)));
    }
    lines.add(
        opensNew
            ? "The only copy of the secret key. Without it nobody can restore."
            : "The secret key is NOT in this file. " + OWN_KEY_ADVICE + file);
    return comments(String.join("\n", lines))
        + identities.stream().map(secret -> secret + "\n").collect(Collectors.joining());
  }

  private static String comments(String text) {
    return text.lines()
        .map(line -> ("# " + line).stripTrailing() + "\n")
        .collect(Collectors.joining());
  }

  @Override
  public String toString() {
    return "recovery kit of " + locations.getFirst();
  }

  private String forDiscovered(String location, String file, String access) {
    String point = ShellWord.of(location + "@latest");
    String steps =
        setup == Setup.DISCOVERED
            ? """
            If the cluster is lost, do this as root on each of its machines.

            1. A new machine needs the old address and host name, Fireweed, and an etcd that is
            stopped and has no data. Give it the files of its member:
              fireweed files restore %1$s --machine NAME --root / --overwrite --identity %2$s
              systemctl daemon-reload

            2. Stop the clients or shut them out, and recover:
              fireweed node recover --identity %2$s
              systemctl enable --now fireweed-agent

            3. Let the clients in, or start the API servers, once this has ended:
              fireweed node wait --all --identity %2$s
            """
                .formatted(point, file)
            : """
            If the cluster is lost, get a snapshot and the files of one machine:
              fireweed extract %1$s --bump auto --output snapshot.db --identity %2$s
              fireweed files ls %1$s --identity %2$s
              fireweed files restore %1$s --machine ID --root saved --identity %2$s

            Then restore the snapshot with the tool that runs etcd. k3s and RKE2 need the saved token.
            """
                .formatted(point, file);
    return """
    Fireweed recovery kit. Keep it away from the cluster and from the repository.

    Repository: %s

    %s
    The backups hold the files that fireweed.yaml lists. Keep with this kit:
      - %s
      - the package or tarball of Fireweed
      - for Kubernetes: the key of a KMS; and if no machine of an API server is backed up, the
        file of --encryption-provider-config, the CAs and the service account key

    """
        .formatted(location, steps, access);
  }

  private static String forKubeadm(String location, String second, String file, String access) {
    return """
    Fireweed recovery kit. Keep it away from the cluster and from the repository.

    Repository: %s%s

    If the control plane is lost, run this as root on each of its machines, old or new.
    A new one needs the old address and host name, a kubelet with its runtime, and Fireweed:
      fireweed node recover --identity %s

    Then back up the new cluster, on each new machine:
      systemctl enable --now fireweed-agent

    The backups hold the certificates, keys and manifests of each machine. Keep with this kit:
      - %s
      - the package or tarball of Fireweed
      - the key of a KMS, if the API server uses one

    """
        .formatted(location, second, file, access);
  }
}
