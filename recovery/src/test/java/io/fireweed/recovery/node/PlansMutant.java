package io.fireweed.recovery.node;

import io.fireweed.fixtures.Edit;
import java.util.List;

/// The decisions of a recovery with one safeguard taken out.
enum PlansMutant {
  DIRECTORIES_ARE_NOT_CHECKED(
      Edit.returning(
          "node.Selfcheck", "void requireDirectories(Peer own) throws IOException {", "")),
  A_RUNNING_MEMBER_IS_NOT_COMPARED(
      Edit.returning(
          "node.Selfcheck", "findWhileRunning(Peer own) throws IOException {", "Optional.empty()")),
  THE_DIRECTORY_OF_THE_BACKUPS_IS_NOT_COMPARED(
      new Edit("node.Selfcheck", "if (before.isPresent()\n", "if (false && before.isPresent()\n")),
  A_FURTHER_DIRECTORY_IS_PASSED_OVER(
      Edit.returning(
          "node.OldDirectory",
          "requireNotFurther(MemberDir other, long reached) throws IOException {",
          "")),
  A_JOIN_BELIEVES_THE_NAME(new Edit("node.Entering", "check.requireOwn(own, members);", "")),
  A_PLAN_BELIEVES_THE_NAME(
      new Edit("node.PlanRole", "check.requireNoOther(member.get(), opening.members());", ""),
      new Edit("node.PlanRole", "check.requireOwn(voter.get(), opening.oldVoters());", "")),
  SILENT_ADDRESSES_DO_NOT_COUNT(
      Edit.returning(
          "node.Census", "List<Address> silent(Subject subject, RollCall call) {", "List.of()")),
  SILENT_VOTERS_COUNT_AS_STOPPED(
      new Edit(
          "node.OldQuorum", "|| !(electorate.stopped()", "|| false && !(electorate.stopped()")),
  A_JOIN_TAKES_ANY_CLUSTER(new Edit("node.Entering", "if (isOfTheBackups()) {", "if (false) {")),
  A_JOIN_READS_NO_DIRECTORY(
      Edit.returning("node.JoinCheck", "void require() throws IOException {", "")),
  A_WAIT_TAKES_ANY_CLUSTER(
      new Edit("node.MemberWait", "boolean isChecked = wish", "boolean isChecked = false && wish")),
  WHAT_A_JOIN_PUT_ASIDE_IS_FORGOTTEN(
      new Edit(
          "node.OldDirectory",
          "isSettled(MemberDir other) throws IOException {",
          "isSettled(MemberDir other) throws IOException { if (Neighbours.findTag(other).equals(Optional.of(Directories.JOIN_TAG))) return true;")),
  ANY_CLUSTER_IS_WORTH_HEALING(
      new Edit(
          "node.OldQuorum",
          "new Finding.Alive(\"expected no quorum, found \" + found, hint);",
          "new Finding.Alive(evidence, HEAL);")),
  THE_CLUSTER_ID_IS_ENOUGH(
      new Edit(
          "node.Descent",
          "} else if (revision < line.lastRevision()) {",
          "} else if (true) { why = Optional.empty(); } else if (revision < line.lastRevision()) {")),
  A_DOWN_STEP_COUNTS_FOR_EVER(
      Edit.returning("node.DownSteps", "isFresh(String name, Label step) {", "true")),
  AN_OPEN_PORT_DOES_NOT_COUNT(
      new Edit("node.OldQuorum", " || ports.get(voter) == Network.Port.OPEN;", ";")),
  THE_VOTERS_OF_A_MEMBER_DO_NOT_COUNT(
      new Edit(
          "node.OldQuorum", "return findSlow(others, probe(others));", "return Optional.empty();")),
  NO_SPLIT_IS_FOUND(
      Edit.returning("node.RollCall", "findSplit(long cluster) {", "Optional.empty()")),
  A_JOIN_DOES_NOT_COMPARE_WRITES(
      Edit.returning(
          "node.JoinCheck",
          "requireContained(Optional<MemberDir> place) throws IOException {",
          "")),
  A_JOIN_STARTS_A_FORCED_MEMBER(
      Edit.returning(
          "node.JoinCheck", "requireNotForced(WalMetadata own) throws IOException {", "")),
  OTHER_WRITES_ARE_NOT_MISSING(
      Edit.returning(
          "node.MissingWrites",
          "findOtherWrites(MemberDir place) throws IOException {",
          "Optional.empty()")),
  THE_GUARD_REMEMBERS_NOTHING(
      new Edit(
          "node.Guard",
          "remembered().stream().filter(ban -> find(plans, ban).isEmpty()).forEach(bans::add);",
          "")),
  A_SLOW_GUARD_LEAVES_NO_FILE(
      new Edit(
          "node.Guard",
          "files.keep(BANS, Ban.encode(bans));",
          "files.keep(BANS, Ban.encode(bans)); if (true) return;"));

  private final List<Edit> edits;

  PlansMutant(Edit... edits) {
    this.edits = List.of(edits);
  }

  List<Edit> edits() {
    return edits;
  }
}
