package io.fireweed.client.defrag;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AlarmMember;
import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.api.rpc.MoveLeaderRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import java.util.Optional;
import java.util.function.LongConsumer;

/// The calls around a defragmentation, at one member. All of them work during a NOSPACE alarm.
public record CarefulDefrag(Calls member) {
  /// Below this share of its quota, a db has enough room for NOSPACE to be disarmed.
  public static final double SAFE_SHARE = 0.9;

  /// Reaches the member, with the caller's time limit.
  public interface Calls {
    <Q, A> A ask(Rpc<Q, A> rpc, Q request);
  }

  /// {@return why the member does not answer a linearizable read}
  public Optional<Fault> findUnhealthy() {
    try {
      member.ask(
          Rpc.RANGE, RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build());
      return Optional.empty();
    } catch (Fault failure) {
      return CallWords.isAbout(failure, EtcdError.PERMISSION_DENIED)
          ? Optional.empty()
          : Optional.of(failure);
    }
  }

  /// Compacts the cluster, and waits until this member has removed the rows.
  ///
  /// @return false if that revision was compacted already
  public boolean compact(long revision) {
    try {
      member.ask(
          Rpc.COMPACT,
          CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
      return true;
    } catch (Fault failure) {
      if (CallWords.isAbout(failure, EtcdError.COMPACTED)) {
        return false;
      }
      throw failure;
    }
  }

  /// Moves the leadership from this member to another.
  public void handOver(long successor) {
    member.ask(Rpc.MOVE_LEADER, MoveLeaderRequest.newBuilder().setTargetID(successor).build());
  }

  /// A member goes on defragmenting after this call has run out of time.
  public void defragment() {
    member.ask(Rpc.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
  }

  /// Disarms every NOSPACE alarm of the cluster, and no other alarm.
  ///
  /// @param disarmed receives the id of each member that had raised one
  public void disarm(LongConsumer disarmed) {
    for (AlarmMember alarm :
        member.ask(Rpc.ALARM, AlarmRequest.getDefaultInstance()).getAlarmsList()) {
      if (alarm.getAlarm() == AlarmType.NOSPACE) {
        member.ask(
            Rpc.ALARM,
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(alarm.getMemberID())
                .setAlarm(AlarmType.NOSPACE)
                .build());
        disarmed.accept(alarm.getMemberID());
      }
    }
  }
}
