package io.fireweed.it.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.durability.LoopDisk;
import io.fireweed.it.failure.Host;
import io.fireweed.it.node.disks.SurvivorsIT;
import io.fireweed.it.node.fencing.ChangesIT;
import io.fireweed.it.node.fencing.OutdatedEvidenceIT;
import io.fireweed.it.node.fencing.QuorumIT;
import io.fireweed.it.node.fencing.WrongClusterIT;
import io.fireweed.it.node.plans.DyingIT;
import io.fireweed.it.node.plans.FounderIT;
import io.fireweed.it.node.plans.KilledIT;
import io.fireweed.it.node.plans.MistakesIT;
import io.fireweed.it.node.plans.PlansIT;
import io.fireweed.it.node.plans.TogetherIT;
import io.fireweed.it.node.settings.SettingsIT;
import io.fireweed.it.node.settings.WrongSettingsIT;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Site;
import io.fireweed.it.runner.Outcome;
import io.fireweed.it.runner.SideBySide;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/// The basic scenarios again, on machines with a network namespace and a disk image each.
@Tag("operation")
@Tag("soak")
class MachinesIT {
  private static final List<Class<?>> ALL =
      List.of(
          KilledIT.class,
          TogetherIT.class,
          SurvivorsIT.class,
          QuorumIT.class,
          FounderIT.class,
          PlansIT.class,
          SettingsIT.class,
          MistakesIT.class,
          ChangesIT.class,
          WrongSettingsIT.class,
          WrongClusterIT.class,
          OutdatedEvidenceIT.class,
          DyingIT.class);

  @TestFactory
  @Timeout(value = 4, unit = TimeUnit.HOURS)
  Stream<DynamicTest> thePromiseHoldsForUpstreamEtcd(@TempDir Path folder) throws Exception {
    return play(Kind.GO, folder);
  }

  @TestFactory
  @Timeout(value = 4, unit = TimeUnit.HOURS)
  Stream<DynamicTest> thePromiseHoldsForOurMembers(@TempDir Path folder) throws Exception {
    return play(Kind.OURS, folder);
  }

  /// {@return a test for each scenario, which passes, fails or is skipped as the scenario was}
  private static Stream<DynamicTest> play(Kind kind, Path folder) throws Exception {
    kind.programs();
    Assumptions.assumeTrue(
        Site.succeeds(
            "unshare --net sh -ec 'ip link add b0 type bridge; ip link add type veth; nsenter --version; nft add table f'"),
        "no network namespaces with nftables here");
    LoopDisk.assume(LoopDisk.Kind.EXT4, folder.resolve("tried")).close();
    List<String> command = new ArrayList<>(List.of("unshare", "--net"));
    command.addAll(OwnJvm.command());
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.matches("(fireweed|node)\\..*"))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    Path outcomes = Files.createDirectory(folder.resolve("outcomes"));
    command.addAll(
        List.of(
            "-Xmx1g",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Dtier=" + TestTier.current().tag(),
            "-Detcd=" + String.join(",", EtcdPrograms.releases()),
            "-Djunit.jupiter.execution.parallel.config.fixed.parallelism=3",
            "-Dnode.form=MACHINES",
            "-Dnode.members=" + kind,
            "-cp",
            OwnJvm.classPath(),
            MachinesIT.class.getName(),
            outcomes.toString()));
    assertThat(Call.process(command, Map.of()).run(System.out)).as("the exit code").isZero();
    List<Path> files = new LocalDisk().list(outcomes);
    assertThat(files).as("the scenarios that were played").isNotEmpty();
    return files.stream()
        .map(file -> dynamicTest(String.valueOf(file.getFileName()), () -> report(file)));
  }

  /// The file has the result in its first line, and then the detail.
  private static void report(Path outcome) throws IOException {
    String text = Files.readString(outcome);
    Assumptions.assumeFalse(
        text.startsWith(Outcome.Result.SKIPPED.name()), text.substring(text.indexOf('\n') + 1));
    assertThat(text).as("%s", outcome.getFileName()).startsWith(Outcome.Result.PASSED.name());
  }

  /// Plays in a new network namespace.
  ///
  /// @param args a folder for the outcomes
  static void main(String[] args) throws IOException {
    Host.makeBridge();
    Pattern wanted = Pattern.compile(System.getProperty("node.only", ""));
    LauncherDiscoveryRequestBuilder scenarios = LauncherDiscoveryRequestBuilder.request();
    for (Class<?> group : ALL) {
      Method[] methods = group.getDeclaredMethods();
      Arrays.sort(methods, Comparator.comparing(Method::getName));
      for (Method method : methods) {
        if (AnnotationSupport.isAnnotated(method, Testable.class)
            && wanted.matcher(method.getName()).lookingAt()) {
          scenarios.selectors(DiscoverySelectors.selectMethod(group, method));
        }
      }
    }
    SideBySide.run(
        scenarios,
        CancellationToken.disabled(),
        (report, _) -> report.outcomes().forEach(outcome -> keep(outcome, Path.of(args[0]))));
    System.exit(0);
  }

  private static void keep(Outcome outcome, Path folder) {
    IO.println(outcome.result() + " " + outcome.title());
    try {
      Files.writeString(
          folder.resolve(outcome.title()), outcome.result() + "\n" + outcome.detail());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
