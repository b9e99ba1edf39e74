/// Ports, HTTP, metrics, TLS and dialling, for any program. Nothing here knows a member.
///
/// | package | job |
/// |---|---|
/// | `net.port` | listens: gRPC and HTTP/1.1 on one port, plain or over TLS |
/// | `net.http` | what a page is: request, answer, a table of paths |
/// | `net.metrics` | counters, gauges, histograms, and the page that Prometheus scrapes |
/// | `net.tls` | PEM files, whose certificates are believed, certificates that are read anew |
/// | `net.dial` | calls: channels of gRPC, plain or over TLS |
///
/// [PortUrl] says where. `WithoutMemberTest` is the shortest program that serves pages and metrics.
/// Messages name the flags of etcd, since its operators search for those.
@NullMarked
package io.fireweed.net;

import org.jspecify.annotations.NullMarked;
