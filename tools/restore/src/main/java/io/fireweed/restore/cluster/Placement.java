package io.fireweed.restore.cluster;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.peers.NewMember;

/// A member and where its directories go.
public record Placement(NewMember member, MemberDir places) {}
