package io.fireweed.recovery.node;

import io.fireweed.fixtures.Edit;
import java.util.List;

/// The decisions of a recovery with one safeguard taken out.
enum PlansMutant {
  DIRECTORIES_ARE_NOT_CHECKED(
      Edit.returning(
          "settings.IdentityCheck", "void requireDirectories(Peer own) throws IOException {", "")),
  A_RUNNING_MEMBER_IS_NOT_COMPARED(
      Edit.returning(
          "settings.IdentityCheck",
          "findWhileRunning(Peer own) throws IOException {",
          "Optional.empty()")),
  THE_DIRECTORY_OF_THE_BACKUPS_IS_NOT_COMPARED(
      new Edit(
          "settings.IdentityCheck",
          "if (before.isPresent()\n",
          "if (false && before.isPresent()\n")),
  A_FURTHER_DIRECTORY_IS_PASSED_OVER(
      Edit.returning(
          "disks.NeighbourCheck",
          "requireNotFurther(SeenDirectory other, long reached) throws IOException {",
          "")),
  A_JOIN_BELIEVES_THE_NAME(
      new Edit("safety.JoiningChecks", "identity.requireOwn(own, members)", "{}")),
  A_PLAN_BELIEVES_THE_NAME(
      new Edit(
          "settings.PlanRole", "check.requireNoOther(member.get(), definition.members());", ""),
      new Edit("settings.PlanRole", "check.requireOwn(voter.get(), definition.oldVoters());", "")),
  SILENT_ADDRESSES_DO_NOT_COUNT(
      Edit.returning(
          "fence.PossibleMembers",
          "List<Address> silent(PlanView view, ClientProbe probe) {",
          "List.of()")),
  SILENT_VOTERS_COUNT_AS_STOPPED(
      new Edit("fence.OldQuorum", "|| !(voterSet.stopped()", "|| false && !(voterSet.stopped()")),
  A_JOIN_TAKES_ANY_CLUSTER(
      new Edit(
          "safety.JoiningChecks",
          "Optional.empty();\n    if (isOfTheBackups()) {",
          "Optional.empty();\n    if (false) {")),
  A_JOIN_READS_NO_DIRECTORY(
      Edit.returning("disks.JoinCheck", "void require() throws IOException {", "")),
  A_WAIT_TAKES_ANY_CLUSTER(
      new Edit("node.MemberWait", "boolean isChecked =", "boolean isChecked = false &&")),
  WHAT_A_JOIN_PUT_ASIDE_IS_FORGOTTEN(
      new Edit(
          "disks.NeighbourSearch",
          "isSettled(SeenDirectory other) throws IOException {",
          "isSettled(SeenDirectory other) throws IOException { if (other.findTag().equals(Optional.of(Directories.JOIN_TAG))) return true;")),
  ANY_CLUSTER_IS_WORTH_HEALING(
      new Edit(
          "check.ServingCluster",
          "case ClusterCheck.Counts _ -> healthy;",
          "case ClusterCheck.Counts _ -> healthy; case ClusterCheck.Objection any when any.kind() == ClusterCheck.Kind.NOT_SAVED -> healthy;")),
  THE_CLUSTER_ID_IS_ENOUGH(
      Edit.returning(
          "evidence.BackupEndCheck",
          "findMismatch(ClusterGeneration generation) throws IOException {",
          "Optional.empty()")),
  A_DOWN_STEP_COUNTS_FOR_EVER(
      Edit.returning("fence.DownSteps", "isFresh(String name, Label step) {", "true")),
  AN_OPEN_PORT_DOES_NOT_COUNT(
      new Edit("fence.OldQuorum", " || ports.get(voter) == Network.Port.OPEN;", ";")),
  THE_VOTERS_OF_A_MEMBER_DO_NOT_COUNT(
      new Edit(
          "fence.OldQuorum",
          "return findSlow(others, probePorts(others));",
          "return Optional.empty();")),
  NO_SPLIT_IS_FOUND(
      Edit.returning("probe.ClientProbe", "findSplit(long cluster) {", "Optional.empty()")),
  A_JOIN_DOES_NOT_COMPARE_WRITES(
      Edit.returning(
          "disks.ClusterTarget",
          "findLoss(SeenDirectory directory) throws IOException {",
          "Optional.empty()")),
  A_JOIN_STARTS_A_FORCED_MEMBER(
      Edit.returning(
          "disks.JoinCheck", "requireNotForced(WalMetadata own) throws IOException {", "")),
  OTHER_WRITES_ARE_NOT_MISSING(
      Edit.returning(
          "disks.PointTarget",
          "findOtherWrites(SeenDirectory directory) throws IOException {",
          "Optional.empty()")),
  THE_GUARD_REMEMBERS_NOTHING(
      new Edit(
          "guard.Guard",
          "remembered().stream().filter(ban -> find(plans, ban).isEmpty()).forEach(bans::add);",
          "")),
  A_SLOW_GUARD_LEAVES_NO_FILE(
      new Edit(
          "guard.Guard",
          "files.write(BANS, StartBan.encode(bans));",
          "files.write(BANS, StartBan.encode(bans)); if (true) return;"));

  private final List<Edit> edits;

  PlansMutant(Edit... edits) {
    this.edits = List.of(edits);
  }

  List<Edit> edits() {
    return edits;
  }
}
