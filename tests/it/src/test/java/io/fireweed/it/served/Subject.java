package io.fireweed.it.served;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.TestTier;
import io.fireweed.testkit.embedded.EmbeddedEtcd;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/// A program that serves etcd's API.
///
/// `-Dsubjects=ETCD_3_5,OURS` runs the tests against those alone, whatever they choose.
public enum Subject {
  ETCD_3_4 {
    @Override
    public EtcdPrograms programs() {
      return EtcdPrograms.assume("3.4");
    }
  },
  ETCD_3_5 {
    @Override
    public EtcdPrograms programs() {
      return EtcdPrograms.assume("3.5");
    }
  },
  ETCD_3_6 {
    @Override
    public EtcdPrograms programs() {
      return EtcdPrograms.assume("3.6");
    }
  },
  ETCD_3_7 {
    @Override
    public EtcdPrograms programs() {
      return EtcdPrograms.assume("3.7");
    }
  },
  /// Our member as a process.
  OURS {
    @Override
    public EtcdPrograms programs() {
      return OurPrograms.fromClassPath();
    }
  },
  /// Our member inside this process.
  EMBEDDED {
    @Override
    public EtcdPrograms programs() {
      throw new IllegalStateException("an embedded member is no program");
    }

    @Override
    public Server start(Path dataDirectory, String... flags) {
      return new ServerHere(
          EmbeddedEtcd.builder()
              .name("m1")
              .dataDirectory(dataDirectory)
              .durable()
              .flags(flags)
              .start());
    }
  };

  /// The upstream etcd of this run, which is at least 3.5.
  public static final Subject ETCD = of(EtcdPrograms.releaseFrom("3.5"));

  /// {@return our member inside this process, which starts soonest} After the gate the upstream
  /// etcd too, and in the soak also our member as a process.
  public static List<Subject> all() {
    return TestTier.isPastGate()
        ? withUpstream(TestTier.cases(List.of(EMBEDDED), List.of(OURS)))
        : chosen(EMBEDDED);
  }

  /// {@return as [#all], with one upstream etcd in the gate too}
  public static List<Subject> allWithOneEtcd() {
    return TestTier.isPastGate() ? all() : chosen(ETCD, EMBEDDED);
  }

  /// {@return as [#allWithOneEtcd], with our member as a process: for tests that choose its ports}
  public static List<Subject> oneEtcdAndOurs() {
    return TestTier.isPastGate() ? processes() : chosen(ETCD, OURS);
  }

  /// {@return every subject that is a process of its own}
  public static List<Subject> processes() {
    return withUpstream(List.of(OURS));
  }

  /// {@return our member, as a process and inside this one} In the soak the upstream etcd too: as a
  /// control, see [#survives].
  public static List<Subject> members() {
    return TestTier.isSoak() ? all() : chosen(OURS, EMBEDDED);
  }

  /// {@return those of [#members] that are processes of their own}
  public static List<Subject> memberProcesses() {
    return TestTier.isSoak() ? processes() : chosen(OURS);
  }

  private static List<Subject> withUpstream(List<Subject> ours) {
    return chosen(Stream.concat(upstream(), ours.stream()).toArray(Subject[]::new));
  }

  private static Stream<Subject> upstream() {
    return EtcdPrograms.releases().stream().map(Subject::of);
  }

  private static Subject of(String release) {
    return valueOf("ETCD_" + release.replace('.', '_'));
  }

  private static List<Subject> chosen(Subject... candidates) {
    String chosen = System.getProperty("subjects", "");
    if (chosen.isEmpty()) {
      return List.of(candidates);
    }
    return Arrays.stream(chosen.split(",", -1)).map(Subject::valueOf).toList();
  }

  /// {@return a flag as this program spells it, of those that were experimental before 3.6}
  public String graduated(String flag) {
    return this == ETCD_3_4 || this == ETCD_3_5 ? flag.replaceFirst("--", "--experimental-") : flag;
  }

  /// {@return whether it is our member, as a process or inside this one}
  public boolean isOurs() {
    return this == OURS || this == EMBEDDED;
  }

  /// Runs a test of what a member must survive. An etcd only shows that the test can be passed:
  /// when it does not survive, the test is skipped and says so.
  public void survives(Runnable test) {
    try {
      test.run();
    } catch (AssertionError e) {
      if (!isOurs()) {
        throw new TestAbortedException(this + " did not survive what our member has to", e);
      }
      throw e;
    }
  }

  /// {@return the program} Where it is not installed, the calling test is skipped.
  public abstract EtcdPrograms programs();

  /// Starts a server on a directory, which is empty or holds what an earlier one left. Where the
  /// program is not installed, the calling test is skipped.
  public Server start(Path dataDirectory, String... flags) {
    return new ServerProcess(programs(), dataDirectory, flags);
  }

  /// {@return a process of this program that somebody else started}
  public Server attach(RealEtcd process) {
    return new ServerProcess(process);
  }
}
