package io.fireweed.recovery.probe;

import io.fireweed.archive.object.Head;
import io.fireweed.client.ClientOptions;
import io.fireweed.settings.Settings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// An entry of a machine's `cluster.endpoints`, recorded in its head for other machines to read.
///
/// @param member the name of the member that last answered there
public record KnownEndpoint(String url, Optional<String> member) {

  public static List<KnownEndpoint> all(Head head) {
    return head.notes(Head.ENDPOINT).stream()
        .map(line -> line.split(" ", 2))
        .map(parts -> new KnownEndpoint(parts[0], Stream.of(parts).skip(1).findFirst()))
        .toList();
  }

  /// {@return the options for connecting to a cluster} If the configuration lets Fireweed learn the
  /// members, the endpoints in the head are included.
  public static ClientOptions clientOf(Settings.Cluster cluster, Head head) {
    return cluster.clientKnowing(all(head).stream().map(KnownEndpoint::url).toList());
  }

  public static Head recordIn(Head head, List<KnownEndpoint> all) {
    return head.withNotes(
        Head.ENDPOINT,
        all.stream().map(one -> one.url + one.member.map(name -> " " + name).orElse("")).toList());
  }
}
