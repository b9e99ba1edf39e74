/// Finds the first members of a cluster where nobody lists them.
///
/// | type | job |
/// |---|---|
/// | `DnsRecords` | asks DNS |
/// | `SrvRecords` | makes URLs of its answers, for members, clients and proxies |
/// | `SrvCluster` | makes members of the records |
/// | `Meeting` | registers a member with a service and waits for the others |
/// | `Registry` | that service: `V2Registry`, or `V3Registry` over `RegistryChannels` |
@NullMarked
package io.fireweed.server.discovery;

import org.jspecify.annotations.NullMarked;
