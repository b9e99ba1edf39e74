package io.fireweed.recovery.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which files a unit needs, by what `systemctl show` prints.
@Tag("recovery")
class UnitFilesTest {
  private static final String SCRIPT = "#!/bin/sh\n";

  @TempDir Path root;

  @Test
  void everyCommandIsReadAndOnlyScriptsCount() throws IOException {
    write("my etcd/run.sh", SCRIPT);
    write("prepare", "true\n");
    write("stop.py", "#!/usr/bin/python3\n");
    write("etcd", "\u007fELF\0");
    write("etcd.yaml", "name: m1\n");

    assertThat(
            scripts(
                "ExecStart={ path=@/my etcd/run.sh ; argv[]=@/my etcd/run.sh ; ignore_errors=no }\n"
                    + command("ExecStartPre", "/bin/bash -e @/prepare @/etcd.yaml")
                    + command("ExecStartPre", "/bin/sh -c @/etcd --config-file=@/etcd.yaml")
                    + command("ExecStopPost", "/usr/bin/env @/stop.py @/absent")))
        .containsExactly("my etcd/run.sh", "prepare", "stop.py");
  }

  @Test
  void theVariablesAndTheDirectoryOfTheUnitApply() throws IOException {
    write("bin/run.sh", SCRIPT);
    write("relative", "true\n");

    assertThat(
            scripts(
                "Environment=BIN=@/bin\nWorkingDirectory=@\n"
                    + command("ExecStart", "/bin/sh -c ${BIN}/run.sh")
                    + command("ExecReload", "/bin/sh relative")))
        .containsExactly("bin/run.sh", "relative");
  }

  @Test
  void whatAScriptSourcesOrRunsIsFollowedOnce() throws IOException {
    write("run.sh", SCRIPT + "# @/unused\nsource \"$(dirname \"$0\")\"/flags\nexec @/inner\n");
    write("flags", "A=b\n");
    write("inner", SCRIPT + ". @/run.sh; @/bin/fireweed node guard >@/log\n");
    write("unused", SCRIPT);
    write("bin/fireweed", SCRIPT);
    write("log", "started\n");

    assertThat(scripts(command("ExecStart", "@/run.sh")))
        .containsExactly("run.sh", "flags", "inner");
  }

  @Test
  @Tag("release")
  void scriptsOfPackagesAreLeftOutAndEnvironmentFilesAreNot() throws IOException {
    for (String name : List.of("own", "of-dpkg", "of-rpm")) {
      write(name, SCRIPT);
    }
    for (String name : List.of("env/of-dpkg", "env/other", "env/old.bak")) {
      write(name, "A=b\n");
    }
    write(
        "shown",
        "EnvironmentFiles=@/env/o[ft]* (ignore_errors=yes)\n"
            + command("ExecStart", "@/own @/of-dpkg @/of-rpm"));
    write("bin/systemctl", SCRIPT + "exec /bin/cat @/shown\n");
    write("bin/dpkg-query", SCRIPT + "case $* in */of-dpkg) ;; *) exit 1 ;; esac\n");
    write("bin/rpm", SCRIPT + "case $* in */of-rpm) ;; *) exit 1 ;; esac\n");

    assertThat(names(new UnitFiles(Map.of("PATH", root + "/bin")).of("etcd.service")))
        .containsExactlyInAnyOrder("env/of-dpkg", "env/other", "own");
  }

  private static String command(String setting, String words) {
    return "%s={ path=%s ; argv[]=%s ; ignore_errors=no ; start_time=[n/a] ; pid=0 }\n"
        .formatted(setting, words.split(" ", -1)[0], words);
  }

  private List<String> scripts(String shown) throws IOException {
    return names(new UnitScripts(shown.replace("@", root.toString()), _ -> false).find());
  }

  private List<String> names(List<Path> files) {
    return files.stream()
        .filter(file -> file.startsWith(root))
        .map(file -> root.relativize(file).toString())
        .toList();
  }

  /// An `@` in the text stands for the test's folder.
  private void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text.replace("@", root.toString()));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
