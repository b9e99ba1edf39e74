package io.fireweed.recovery.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("recovery")
class DirectoryCheckTest {
  @Test
  void aDirectoryThatWasDeletedUnderItsMemberIsNoWrongSetting(@TempDir Path folder)
      throws IOException {
    MemberDir place = MemberDir.of(folder.resolve("data"));
    Directories directories = new DiskDirectories(new LocalDisk(), place);
    Peer own = new Peer("m1", 1, List.of(), List.of());
    RunningMember process = new RunningMember(1, place, place.db(), true);

    assertThat(new DirectoryCheck(directories, () -> List.of(process)).findFlaw(own))
        .map(Finding::code)
        .contains(Code.DATA_DIR_EMPTY);
    assertThat(new DirectoryCheck(directories, List::of).findFlaw(own))
        .map(Finding::code)
        .contains(Code.WRONG_SETTING);
  }
}
