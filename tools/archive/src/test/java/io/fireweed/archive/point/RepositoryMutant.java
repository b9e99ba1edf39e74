package io.fireweed.archive.point;

import io.fireweed.fixtures.Edit;
import java.util.List;

/// Catalog, choice and retention with one safeguard taken out.
enum RepositoryMutant {
  NOTHING_CONTRADICTS_A_HEAD(
      Edit.returning(
          "catalog.ClusterGenerations",
          "contradicting(Head head) throws IOException {",
          "List.of()")),
  A_RECORDED_CONTRADICTION_DOES_NOT_COUNT(
      Edit.returning("catalog.HistoryComparison", "denies(Folder one, Folder other) {", "false")),
  A_SPLIT_IS_NO_LOSS(
      Edit.returning(
          "point.choose.SplitLosses",
          "List<String> splits(long revision) throws IOException {",
          "List.of()")),
  ALARMS_ARE_NO_PROBLEMS(
      new Edit(
          "health.Overview",
          ".forEach(alarm -> problems.add(RepositoryProblem.of(alarm)));",
          ".forEach(alarm -> {});")),
  A_CLUSTER_IS_NEVER_OUTRUN(
      Edit.returning("catalog.Clocks", "long common, Duration slack) {", "false")),
  AN_OLD_AGREEMENT_STANDS_FOR_ROWS(
      new Edit(
          "catalog.HistoryComparison",
          "    if (isKnown) {",
          "    if (isKnown || (rows != Rows.EQUAL && (lower.vouchesFor(higher) || higher.vouchesFor(lower)))) {")),
  EXPIRY_SPARES_NO_EVIDENCE(
      new Edit("retention.Expiry", "ComparisonEvidence.in(folder, catalog);", "Set.of();")),
  SEVERAL_HISTORIES_ARE_NO_PROBLEM(
      new Edit("health.Overview", "maxAge.isPresent() && generations.size() > 1", "false")),
  EVERY_CLOCK_IS_BELIEVED(
      Edit.returning(
          "point.choose.RevisionByTime", "requireReached(long revision, Instant time) {", "")),
  NO_SKEW_IS_TOLD(Edit.returning("catalog.Clocks", "public List<Skew> skews() {", "List.of()")),
  OLD_RECORDS_ARE_NOT_RENEWED(
      new Edit("retention.Renewal", "if (isOld(name.timeOrEpoch())) {", "if (false) {")),
  LOST_RECORDS_ARE_NOT_PUT_BACK(
      new Edit("retention.Renewal", "store.put(folder.path() + name, copy.get());", "")),
  THE_MARK_IS_NOT_RENEWED(
      Edit.returning("retention.Renewal", "void renewMark() throws IOException {", "")),
  MONITORING_COUNTS_ARCHIVED_OBJECTS(new Edit("health.Overview", "listed.online();", "listed;")),
  ARCHIVED_REVISIONS_ARE_LISTED(
      new Edit(
          "health.RestoreWindows", "new ChainIndex(folder.online());", "new ChainIndex(folder);")),
  OTHER_USERS_ARE_NO_LOSS_OF_A_POINT(
      new Edit(
          "point.choose.PointLosses",
          "boolean lacksAccounts = hasOtherAccounts;",
          "boolean lacksAccounts = false;")),
  OTHER_USERS_ARE_NO_LOSS_OF_THE_NEWEST(
      Edit.returning("health.LatestPointLosses", "lacksAccounts(String baseAccounts) {", "false")),
  OTHER_USERS_ARE_NO_PROBLEM(
      new Edit("health.Overview", "losses.add(latest.unsavedAccounts());", "")),
  USERS_NEVER_CHANGE_WITHIN_A_RUN(
      new Edit("point.choose.ChainRanking", "return hasChanged ?", "return false ?")),
  STALE_BASES_RAISE_NO_ALARM(
      new Edit(
          "health.Alarms",
          "if (alarm.kind() != Alarm.Kind.UNSHARED || !isShared) {",
          "if (alarm.kind() != Alarm.Kind.STALE && (alarm.kind() != Alarm.Kind.UNSHARED || !isShared)) {"));

  private final List<Edit> edits;

  RepositoryMutant(Edit... edits) {
    this.edits = List.of(edits);
  }

  List<Edit> edits() {
    return edits;
  }
}
