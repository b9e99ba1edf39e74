package io.fireweed.it.cluster;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.it.served.OurPrograms;
import io.fireweed.it.served.Subject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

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

  /// Little, since a test may run many; and what a member needs must not grow with its work.
  private static final int HEAP_MEBIBYTES = 128;

  private static final Map<Kind, EtcdPrograms> FOUND = new ConcurrentHashMap<>();

  private final Subject subject;

  Kind(Subject subject) {
    this.subject = subject;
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
