package io.fireweed.it.arch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.fireweed.it.arch.ProjectClasses.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Who may use whom: the arrows between modules, and the fences around vendors' types.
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

  static List<Arrows> arrows() {
    return List.of(
        new Arrows("format", List.of()),
        new Arrows("host", List.of("format")),
        new Arrows("raft", List.of("format.raftlog", "format.wire", "format.fault")),
        new Arrows("api", List.of()),
        new Arrows("net", List.of("host", "format", "api")),
        new Arrows("storage", List.of("format", "api")),
        new Arrows("server", List.of("net", "host", "storage", "raft", "api", "format")),
        new Arrows("fixtures", List.of()),
        new Arrows("client", List.of("net", "host", "format", "api")),
        new Arrows("archive", List.of("net", "host", "format", "client", "api")),
        new Arrows("kubernetes", List.of("format")),
        new Arrows(
            "restore",
            List.of("net", "kubernetes", "archive", "host", "storage", "format", "client", "api")),
        new Arrows(
            "undo",
            List.of(
                "restore",
                "net",
                "kubernetes",
                "archive",
                "host",
                "storage",
                "format",
                "client",
                "api")),
        new Arrows(
            "recovery",
            List.of(
                "restore",
                "net",
                "kubernetes",
                "archive",
                "host",
                "storage",
                "format",
                "client",
                "api")),
        new Arrows(
            "agent",
            List.of(
                "net",
                "recovery",
                "undo",
                "restore",
                "kubernetes",
                "archive",
                "host",
                "format",
                "client")),
        new Arrows(
            "cli",
            List.of(
                "net",
                "agent",
                "recovery",
                "undo",
                "restore",
                "kubernetes",
                "archive",
                "host",
                "server",
                "storage",
                "format",
                "client",
                "api")),
        // Shipped without the rest of its module.
        new Arrows("testkit.embedded", List.of("server", "restore.cluster", "host", "format")),
        // So that is shipped without the archive.
        new Arrows("restore.cluster", List.of("host", "format")),
        new Arrows(
            "testkit",
            List.of(
                "net",
                "server",
                "restore",
                "kubernetes",
                "archive",
                "host",
                "storage",
                "raft",
                "format",
                "api",
                "fixtures")));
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
                "kubernetes..",
                "it.kubernetes..",
                "archive.store..",
                "server..",
                "it.manual..")),
        new Fence(
            "com.google.protobuf..",
            Set.of(
                "api..",
                "cli.packaging..",
                "client..",
                "storage.apply..",
                "archive.capture..",
                "restore.salvage..",
                "recovery.probe..",
                "recovery.discover..",
                "recovery.evidence..",
                "recovery.guard..",
                "recovery.node..",
                "restore.inspect..",
                "restore.drill..",
                "undo.putback..",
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
        new Fence("software.amazon..", Set.of("archive.store..")),
        new Fence("com.azure..", Set.of("archive.store..")),
        new Fence("com.github.luben..", Set.of("archive.object..", "restore.packed..")),
        new Fence("com.exceptionfactory..", Set.of("archive.object..")),
        new Fence("at.favre.lib..", Set.of("storage.auth..")),
        new Fence(
            "io.grpc..",
            Set.of(
                "api..",
                "net..",
                "client..",
                "server..",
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
        new Fence("org.bouncycastle..", Set.of("server.auth..", "server.tls..", "fixtures..")),
        new Fence(
            "org.snakeyaml..",
            Set.of(
                "archive.settings..",
                "kubernetes.kubeadm..",
                "it.kubeadm..",
                "recovery.machine..",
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
        .anyMatch(
            type ->
                type.getDirectDependenciesFromSelf().stream()
                    .anyMatch(
                        use ->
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
