package io.fireweed.it.arch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.fireweed.it.arch.ProjectClasses.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Who may use whom: the arrows between modules, and the fences around vendors' types.
@Tag("rules")
@Tag("gate")
class ModulesTest {
  private static final DescribedPredicate<JavaClass> OURS =
      JavaClass.Predicates.resideInAPackage("io.fireweed..");

  /// A module and the modules, or packages of modules, that it may use besides itself.
  record Arrows(String module, List<String> targets) {
    Arrows {
      targets = List.copyOf(targets);
    }

    String[] allowedPackages() {
      return Stream.concat(Stream.of(module), targets.stream())
          .map(name -> ROOT + name + "..")
          .toArray(String[]::new);
    }
  }

  static Stream<Arrows> arrows() throws IOException {
    return Stream.concat(
        table().stream(),
        Stream.of(
            // The embedded member is shipped without the rest of its module, and without backups.
            new Arrows("testkit.embedded", List.of("server", "restore.cluster", "host", "format")),
            new Arrows("restore.cluster", List.of("host", "format"))));
  }

  /// {@return the rows of the table in the section "Modules" of `ARCHITECTURE.md`}
  private static List<Arrows> table() throws IOException {
    return Files.readAllLines(Checkout.root().resolve("ARCHITECTURE.md")).stream()
        .dropWhile(line -> !line.equals("| module | job | may use |"))
        .takeWhile(line -> line.startsWith("|"))
        .skip(2)
        .map(line -> line.split("\\|"))
        .map(cells -> new Arrows(found("`(.+?)`", cells[1]).getFirst(), found("`(.+?)`", cells[3])))
        .toList();
  }

  private static List<String> found(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
  }

  @Test
  void theTableHasEveryModuleWhoseClassesOthersMayUse() throws IOException {
    Stream<String> withoutRow = Stream.of("ui", "bom", "embedded", "bench", "it");
    String pom = Files.readString(Checkout.root().resolve("pom.xml"));

    assertThat(Stream.concat(table().stream().map(Arrows::module), withoutRow))
        .containsExactlyInAnyOrderElementsOf(found("<module>(?:.+/)?(.+)</module>", pom));
  }

  @ParameterizedTest
  @MethodSource("arrows")
  void moduleUsesOnlyWhatItsArrowsAllow(Arrows arrows) {
    classes()
        .that()
        .resideInAPackage(ROOT + arrows.module() + "..")
        .should()
        .onlyDependOnClassesThat(
            JavaClass.Predicates.resideInAnyPackage(arrows.allowedPackages())
                .or(DescribedPredicate.not(OURS)))
        .check(ProjectClasses.all());
  }

  @Test
  void packagesFormNoCycle() {
    slices().matching("io.fireweed.(**)").should().beFreeOfCycles().check(ProjectClasses.all());
  }

  /// A vendor's packages and those of ours that may see them.
  record Fence(String vendor, Set<String> inside) {
    Fence {
      inside = Set.copyOf(inside);
    }

    String[] insidePackages() {
      return inside.stream().map(name -> ROOT + name).toArray(String[]::new);
    }
  }

  static List<Fence> fences() {
    return List.of(
        new Fence(
            "com.fasterxml.jackson..",
            Set.of(
                "format.schema..",
                "agent.page..",
                "kubernetes..",
                "it.runner..",
                "it.kubernetes..",
                "store..",
                "server..",
                "it.manual..")),
        new Fence(
            "com.google.protobuf..",
            Set.of(
                "api..",
                "cli.packaging..",
                "client..",
                "storage.apply..",
                "backup..",
                "restore.salvage..",
                "recovery.probe..",
                "setup.discover..",
                "recovery.evidence..",
                "recovery.guard..",
                "recovery.node..",
                "recovery.doctor..",
                "restore.inspect..",
                "restore.drill..",
                "undo.putback..",
                "undo.revert..",
                "cli.etcdctl..",
                "server..",
                "testkit..",
                "it.node..",
                "it.undo..",
                "it.kubernetes..",
                "it.served..",
                "it.script..",
                "it.conformance..",
                "it.durability..",
                "it.history..",
                "it.failure..",
                "it.backup..",
                "it.cluster..")),
        new Fence("software.amazon..", Set.of("store.s3..")),
        new Fence("com.azure..", Set.of("store.azure..")),
        new Fence("com.github.luben..", Set.of("archive.object..", "restore.packed..")),
        new Fence("org.apache.commons.compress..", Set.of("restore.packed..", "setup.kit..")),
        new Fence("org.apache.commons.io..", Set.of("format.text..")),
        new Fence("org.tukaani..", Set.of("restore.packed..")),
        new Fence("com.exceptionfactory..", Set.of("archive.object..")),
        new Fence("at.favre.lib..", Set.of("storage.auth..")),
        new Fence(
            "io.grpc..",
            Set.of(
                "api..",
                "net..",
                "client..",
                "server..",
                "testkit.members..",
                "it.served..",
                "it.script..",
                "it.conformance..",
                "it.durability..",
                "it.history..",
                "it.failure..",
                "it.backup..",
                "it.kubernetes..",
                "it.cluster..")),
        new Fence(
            "io.netty..",
            Set.of("net..", "client..", "server..", "it.conformance..", "it.kubernetes..")),
        new Fence("com.auth0..", Set.of("server.auth..")),
        new Fence(
            "org.bouncycastle..",
            Set.of("server.auth..", "server.tls..", "kubernetes.cipher..", "fixtures..")),
        new Fence(
            "org.snakeyaml..",
            Set.of(
                "settings..",
                "kubernetes.kubeadm..",
                "it.kubeadm..",
                "recovery.process..",
                "restore.cluster..",
                "server.config..")),
        new Fence(
            "org.slf4j..",
            Set.of("net.port..", "net.tls..", "server..", "cli.etcd..", "embedded..")),
        new Fence("ch.qos.logback..", Set.of("cli.etcd.log.."))); // nobody else binds a log
  }

  @ParameterizedTest
  @MethodSource("fences")
  void vendorStaysBehindItsFence(Fence fence) {
    noClasses()
        .that()
        .resideInAPackage("io.fireweed..")
        .and()
        .resideOutsideOfPackages(fence.insidePackages())
        .should()
        .dependOnClassesThat()
        .resideInAPackage(fence.vendor())
        .check(ProjectClasses.all());
    assertThat(ProjectClasses.all())
        .as("%s is used inside %s", fence.vendor(), Arrays.toString(fence.insidePackages()))
        .anyMatch(type ->
            type.getDirectDependenciesFromSelf().stream()
                .anyMatch(use ->
                    JavaClass.Predicates.resideInAPackage(fence.vendor())
                        .test(use.getTargetClass())));
  }

  @Test
  void anEmbeddedMemberNamesJUnitInOnePlace() {
    noClasses()
        .that()
        .resideInAPackage(ROOT + "testkit.embedded")
        .and()
        .haveNameNotMatching(".*(JUnitCallbacks|Test)")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.junit..")
        .check(ProjectClasses.all());
  }

  @Test
  void storageReadsStrictlyAndNeverThroughTheLenientViews() {
    noClasses()
        .that()
        .resideInAPackage(ROOT + "storage..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            ROOT + "format.schema.check..",
            ROOT + "format.wal..",
            ROOT + "format.snap..",
            ROOT + "restore..")
        .check(ProjectClasses.all());
  }
}
