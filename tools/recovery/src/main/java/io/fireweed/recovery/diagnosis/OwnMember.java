package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.object.Head;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.settings.NewAddress;
import io.fireweed.restore.doctor.Doctor;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// What a closer look at this machine shows about its member, if that member does not answer.
///
/// @param downgrade present if this machine's etcd is too old for the member's data
record OwnMember(
    Facts.DiskState disk, Optional<NewAddress> newAddress, Optional<Downgrade> downgrade) {
  record Downgrade(EtcdRelease installed, EtcdRelease needed) {}

  static OwnMember with(Facts.DiskState disk) {
    return new OwnMember(disk, Optional.empty(), Optional.empty());
  }

  /// Finds out whether a machine without data has another address than the member had.
  static OwnMember onEmptyDisk(Peer known, MemberProcess process, List<Head> heads, Network network)
      throws IOException {
    Optional<NewAddress> address =
        NewAddress.find(
            known,
            process.configuredFlags(),
            heads.stream().flatMap(head -> LastSeenMember.find(head).stream()).toList(),
            network);
    return new OwnMember(
        address.isPresent() ? Facts.DiskState.MOVED : Facts.DiskState.EMPTY,
        address,
        Optional.empty());
  }

  /// Reads the whole directory of a stopped member, as `fireweed doctor DIR` does.
  static OwnMember examine(Machine machine, MemberProcess process) throws IOException {
    var found = Doctor.examine(new LocalDisk(), machine.place());
    return switch (found.verdict()) {
      case DAMAGED -> with(Facts.DiskState.DAMAGED);
      case IN_USE -> with(Facts.DiskState.UNKNOWN);
      case HEALTHY, IMPAIRED -> {
        Optional<EtcdRelease> needed =
            found.version().flatMap(version -> EtcdRelease.of(version.cluster()));
        Optional<Downgrade> downgrade =
            process
                .findInstalledRelease()
                .or(machine.member()::release)
                .flatMap(installed -> needed.map(release -> new Downgrade(installed, release)))
                .filter(pair -> !pair.installed().isAtLeast(pair.needed()));
        yield new OwnMember(
            downgrade.isPresent() ? Facts.DiskState.TOO_NEW : Facts.DiskState.SOUND,
            Optional.empty(),
            downgrade);
      }
    };
  }
}
