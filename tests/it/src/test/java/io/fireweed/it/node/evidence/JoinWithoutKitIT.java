package io.fireweed.it.node.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A machine that has missed a recovery returns, and cannot decrypt the restore point.
@Tag("recovery")
@Tag("release")
class JoinWithoutKitIT extends Scenarios {
  @BeforeEach
  void beginEncrypted() {
    m1.fireweed("init --encrypt --output " + kit()).ends(0);
    site.settings = Site.run("sed", "-n", "s/^#> //p", kit());
    site.begin();
  }

  @Test
  void aDiskWithNothingOfItsOwnIsNoLoss() {
    m1.addUser("known");
    m1.noteCommitted();
    site.write("unsaved");
    recoverWithoutTheFirst();
    site.write("since");
    m2.addUser("later");

    Call join = m1.node("join").ends(0, Code.CHECK_SKIPPED, "recovery kit");

    assertThat(join.text()).doesNotContain(Code.WRITES_MISSING.tag());
    site.requireOneCluster(site.all());
  }

  @Test
  @Tag("soak")
  void otherWritesBelowThePointAreStillALoss() {
    loseByOldCopies(() -> m1.put("paid"));

    m1.node("join").ends(3, Code.WRITES_MISSING, "has committed other writes");
  }

  @Test
  void usersThatOnlyThisDiskHasAreStillALoss() {
    loseByOldCopies(() -> m1.addUser("paid"));

    m1.node("join").ends(3, Code.WRITES_MISSING, "has changes of users or roles");
  }

  private void loseByOldCopies(Runnable write) {
    List<Path> images = copiesOfTheOthers();
    write.run();
    m1.noteCommitted();
    startOldCopies(images);
    site.write("instead");
    recoverWithoutTheFirst();
  }

  private void recoverWithoutTheFirst() {
    site.all().forEach(Box::kill);
    site.onEach(List.of(m2, m3), "recover --without m1 --lost m1 --identity " + kit(), 0);
  }

  private Path kit() {
    return site.folder.resolve("kit.txt");
  }
}
