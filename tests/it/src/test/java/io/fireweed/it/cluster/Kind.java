package io.fireweed.it.cluster;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.it.served.OurPrograms;
import io.fireweed.it.served.Subject;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.converter.ConvertWith;
import org.junit.jupiter.params.converter.TypedArgumentConverter;

/// A program that can be a member.
public enum Kind {
  OURS(Subject.OURS) {
    @Override
    EtcdPrograms find() {
      return OurPrograms.fromClassPath(HEAP_MEBIBYTES);
    }
  },
  GO_3_4(Subject.ETCD_3_4),
  GO_3_5(Subject.ETCD_3_5),
  GO_3_6(Subject.ETCD_3_6),
  GO_3_7(Subject.ETCD_3_7),
  /// A release that Fireweed does not know. It is expected to behave as the newest known one.
  GO_NEXT(Subject.ETCD_3_7) {
    @Override
    EtcdPrograms find() {
      return EtcdPrograms.assumeNext();
    }
  };

  /// The upstream etcd of this run, for a test that any release can pass.
  public static final Kind GO = of(EtcdPrograms.releaseFrom("3.4"));

  /// The same for a test that needs what 3.5 has brought, such as `etcdutl`.
  public static final Kind GO_FROM_3_5 = of(EtcdPrograms.releaseFrom("3.5"));

  /// For `@MethodSource`: each upstream etcd of this run.
  public static final String EACH_RELEASE = "io.fireweed.it.cluster.Kind#releases";

  /// For `@MethodSource`: those, and then our member.
  public static final String EACH = "io.fireweed.it.cluster.Kind#releasesAndOurs";

  /// Little, since a test may run many; and what a member needs must not grow with its work.
  private static final int HEAP_MEBIBYTES = 128;

  private static final Map<Kind, EtcdPrograms> FOUND = new ConcurrentHashMap<>();

  private final Subject subject;

  Kind(Subject subject) {
    this.subject = subject;
  }

  /// Lets the source of a parameter name [#GO] and [#GO_FROM_3_5] too.
  @Target(ElementType.PARAMETER)
  @Retention(RetentionPolicy.RUNTIME)
  @ConvertWith(NameReader.class)
  public @interface Named {}

  static final class NameReader extends TypedArgumentConverter<String, Kind> {
    NameReader() {
      super(String.class, Kind.class);
    }

    @Override
    protected Kind convert(String name) {
      return switch (name) {
        case "GO" -> GO;
        case "GO_FROM_3_5" -> GO_FROM_3_5;
        default -> valueOf(name);
      };
    }
  }

  private static Kind of(String release) {
    return valueOf("GO_" + release.replace('.', '_'));
  }

  public static List<Kind> releases() {
    return EtcdPrograms.releases().stream().map(Kind::of).toList();
  }

  public static List<Kind> releasesAndOurs() {
    return Stream.concat(releases().stream(), Stream.of(OURS)).toList();
  }

  /// {@return [Subject#graduated]}
  public String graduated(String flag) {
    return subject.graduated(flag);
  }

  EtcdPrograms find() {
    return subject.programs();
  }

  /// {@return the program and its tools} Where it is not installed, the calling test is skipped.
  public EtcdPrograms programs() {
    return FOUND.computeIfAbsent(this, Kind::find);
  }

  /// {@return the same as a server of a single member, for those who know nothing of clusters}
  Subject subject() {
    return subject;
  }
}
