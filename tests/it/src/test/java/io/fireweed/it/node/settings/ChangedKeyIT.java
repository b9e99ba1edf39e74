package io.fireweed.it.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.repository.KitText;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The key is changed while a machine is dead. Each machine has its configuration and a private key
/// in a folder `etc`, which it saves with the data, and loses with its disk.
@Tag("recovery")
@Tag("release")
class ChangedKeyIT extends Scenarios {
  private Path oldKit;
  private Path newKit;

  @Test
  void theOldKitReadsNothingAfterTheSwitchAndTheNewOneBringsEverythingBack() throws IOException {
    changeTheKeyWithoutM2();
    Set<Path> beforeTheSwitch = encryptedFiles();

    restoreFiles(m2, newKit).says("gets the recipients of the recovery kit");
    run(m2, "node join -i " + newKit).ends(0);
    site.write("afterwards");
    site.all().forEach(this::backUp);

    run(m3, "status")
        .ends(0, ": covered", "all machines have switched", "until about", "destroy the old kit");
    run(m3, "doctor -i " + newKit).ends(0, "verdict  ready");
    Set<Path> later = encryptedFiles();
    later.removeAll(beforeTheSwitch);
    assertThat(later)
        .anyMatch(file -> file.toString().matches(".*/" + m2.id + "/.*/base-.*"))
        .allMatch(file -> opens(newKit, file))
        .noneMatch(file -> opens(oldKit, file));
    assertThat(beforeTheSwitch).allMatch(file -> opens(newKit, file));

    Files.delete(oldKit);
    loseEverythingOf(m1, m2, m3);
    site.all().forEach(box -> restoreFiles(box, newKit));
    site.finish(site.all().stream().map(box -> run(box, "node recover -i " + newKit)).toList(), 0);
    site.requireRecovered();
  }

  @Test
  void aMachineThatComesBackOnTheRetiredKeyJoinsAndIsAnAlarmOnAll() throws IOException {
    changeTheKeyWithoutM2();

    run(
            m2,
            "files restore %s@latest --machine %s --root / -i %s"
                .formatted(site.repository, m2.id, oldKit),
            false)
        .ends(0);
    run(m2, "node join").ends(0);
    backUp(m2);

    for (Box box : site.all()) {
      run(box, "status").ends(3, Code.WRONG_RECIPIENTS, "can read the new backups of m2");
    }
    run(m1, "doctor -i " + newKit).ends(3, Code.WRONG_RECIPIENTS, "not ready");

    // A recovery that is given the new kit switches the machine before it writes anything.
    site.lose(m1, m3);
    site.finish(site.all().stream().map(box -> run(box, "node recover -i " + newKit)).toList(), 0);
    site.requireRecovered();
    site.all().forEach(this::backUp);
    run(m1, "status").ends(0, "all machines have switched");
  }

  private void changeTheKeyWithoutM2() throws IOException {
    Site.assumeProgram("age");
    oldKit = site.folder.resolve("old-kit.txt");
    newKit = site.folder.resolve("new-kit.txt");
    site.all().forEach(Box::start);
    run(m1, "init %s --encrypt --output %s".formatted(site.repository, oldKit), false).ends(0);
    site.settings = RecoveryKit.keysIn(List.of(KitText.read(oldKit))).yaml();
    site.write("before");
    for (Box box : site.all()) {
      Path etc = Files.createDirectories(box.home.resolve("etc"));
      Files.writeString(etc.resolve("ca.key"), "-----BEGIN PRIVATE KEY-----\n");
      Files.writeString(
          etc.resolve("fireweed.yaml"),
          Files.readString(box.configure()).replace("work-dir: work", "work-dir: ../work")
              + "files: [.]\nkeep: {within: 7d}\n");
      backUp(box);
    }
    loseEverythingOf(m2);

    Call rekey =
        run(m1, "rekey -i %s --output %s".formatted(oldKit, newKit), false)
            .ends(0, "opens old and new backups", "gave access to: the link key, ca.key");
    run(m1, "status").ends(3, Code.WRONG_RECIPIENTS, "not yet switched to the new key: m1, m2, m3");
    String line = rekey.text().replaceFirst("(?s).*public key only: fireweed (.*?)\\n.*", "$1");
    for (Box box : List.of(m1, m3)) {
      run(box, line).ends(0, "has the new key");
      backUp(box);
    }
    assertThat(run(m1, "status").says("not yet switched to the new key: m2").text())
        .doesNotContain("destroy");
  }

  private void loseEverythingOf(Box... boxes) throws IOException {
    site.lose(boxes);
    for (Box box : boxes) {
      new LocalDisk().deleteTree(box.home.resolve("etc"));
      new LocalDisk().deleteTree(box.home.resolve("work"));
    }
  }

  private Call restoreFiles(Box box, Path kit) {
    String words = "files restore %s@latest --machine %s --root / -i %s";
    return run(box, words.formatted(site.repository, box.name, kit), false).ends(0);
  }

  private void backUp(Box box) {
    List<Call> tries = new ArrayList<>();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> tries.add(run(box, "backup")) && tries.getLast().exitCode() != 6);
    tries.getLast().ends(0);
  }

  private Call run(Box box, String words) {
    return run(box, words, true);
  }

  private Call run(Box box, String words, boolean isConfigured) {
    return isConfigured
        ? box.fireweed(words + " -c " + box.home.resolve("etc/fireweed.yaml"))
        : site.call(
            box.name + ": " + words,
            Call.inside(
                List.of(words.split(" ")), Map.of("TMPDIR", box.home.toString()), site.clock));
  }

  private Set<Path> encryptedFiles() throws IOException {
    try (Stream<Path> all = Files.walk(site.store())) {
      return all.filter(file -> file.toString().endsWith(".age"))
          .collect(Collectors.toCollection(HashSet::new));
    }
  }

  private static boolean opens(Path kit, Path file) {
    return Site.succeeds("age -d -i '%s' -o /dev/null '%s'".formatted(kit, file));
  }
}
