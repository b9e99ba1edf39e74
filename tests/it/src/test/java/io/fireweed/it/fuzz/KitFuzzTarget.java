package io.fireweed.it.fuzz;

import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.text.HumanText;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.KitKeys;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The recovery kit, with its locations and keys, also as editors and terminals have changed it.
public final class KitFuzzTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    String recorded =
        Seeds.filesIn(Seeds.REPOSITORIES + "repository-1.zip").get("encrypted.kit").toUtf8();
    seeds.add(recorded.getBytes(StandardCharsets.UTF_8));
    seeds.add(recorded.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16));
    Keys.Pair pair = Keys.newPair();
    RecoveryKit kit =
        new RecoveryKit(
            List.of("s3://bucket/prod", "/mnt/second"),
            Optional.of(new WritingKeys(List.of(pair.recipient()), Keys.newLinkKey())),
            Optional.of(pair.identity()),
            RecoveryKit.Setup.KUBEADM);
    seeds.add(kit.text("kit").getBytes(StandardCharsets.UTF_8));
    return seeds;
  }

  @Override
  public List<Reader> readers() throws IOException {

    return List.of(
        input -> {
          KitText file = KitText.of("kit", input);
          RecoveryKit.locationsIn(file);
          file.keys();
          RecoveryKit.keysIn(List.of(file)).parse("the kit");
        },
        input -> {
          String text = HumanText.decode(input, "the kit");
          KitKeys.in(text);
          Keys.NONE.withIdentityFile(text, "the kit");
        });
  }
}
