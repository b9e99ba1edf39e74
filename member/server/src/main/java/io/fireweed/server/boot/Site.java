package io.fireweed.server.boot;

import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.net.http.RouteTable;
import io.fireweed.server.cluster.Release;
import io.fireweed.server.config.MemberConfig;
import io.fireweed.server.http.HealthRoutes;
import io.fireweed.server.http.InfoRoutes;
import io.fireweed.server.http.LiveReadings;
import io.fireweed.server.http.Versions;
import io.fireweed.server.member.Member;
import io.fireweed.server.metrics.Metrics;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// A member's HTTP routes.
final class Site {
  private Site() {}

  /// {@return what monitors ask: health and metrics}
  static RouteTable monitoring(
      Member member, Metrics metrics, Supplier<Optional<String>> recovery) {
    RouteTable routes = new RouteTable();
    HealthRoutes.install(routes, member, metrics.health(), recovery);
    routes.at("/metrics", metrics.page());
    return routes;
  }

  /// {@return what clients ask}
  static RouteTable whole(
      MemberConfig config, Member member, Metrics metrics, Supplier<Optional<String>> recovery) {
    RouteTable routes = monitoring(member, metrics, recovery);
    Release release = new Release(member);
    InfoRoutes.install(routes, () -> versions(release), List.of("etcd"));
    LiveReadings.follow(metrics, member, () -> versions(release));
    if (config.telemetry().profiling()) {
      InfoRoutes.installProfiles(routes);
    }
    return routes;
  }

  private static Versions versions(Release release) {
    String storage = release.storage();
    return new Versions(
        Release.SERVER.toString(),
        release.cluster().map(EtcdVersion::toString).orElse("not_decided"),
        storage.isEmpty() ? "unknown" : storage);
  }
}
