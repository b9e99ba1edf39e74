package io.fireweed.backup.fetch.snapshot;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.DbRows;
import io.fireweed.archive.rows.LastWrites;
import io.fireweed.archive.rows.LivingRows;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.archive.rows.Users;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.schema.BumpRecord;
import io.fireweed.format.schema.DbMembers;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A verified snapshot on the local disk, opened for reading. It can be compared with the backups,
/// stored as a base, and used as the source of segments.
public final class OpenedSnapshot implements AutoCloseable {
  private final DownloadedSnapshot downloaded;
  private final Instant time;
  private final Examination.Contents contents;
  private final SnapshotImage image;
  private final ReadTx tx;
  private final long compactRevision;
  private final RowLedger ledger = new RowLedger();
  private boolean isLedgerFilled;

  /// The failure that interrupted reading the snapshot's rows into the ledger of row checksums. An
  /// incomplete ledger must not be used.
  private Optional<RuntimeException> ledgerFailure = Optional.empty();

  /// Opens a downloaded snapshot, which must be undamaged.
  ///
  /// @param time when the download ended
  public OpenedSnapshot(DownloadedSnapshot downloaded, Disk disk, Instant time) throws IOException {
    this.downloaded = downloaded;
    this.time = time;
    this.contents = downloaded.examination().requireSound();
    this.image = SnapshotImage.open(disk, downloaded.examination().file());
    this.tx = image.db().read();
    this.compactRevision = Math.max(0, MetaRows.compactMainIfReadable(tx));
  }

  public Path file() {
    return downloaded.examination().file();
  }

  /// {@return the revision in the snapshot's own db, which may be higher than the revision that the
  /// member reported before the download}
  public long revision() {
    return Math.max(1, contents.status().revision());
  }

  public long compactRevision() {
    return compactRevision;
  }

  /// {@return the ledger with the checksums of the snapshot's rows} The first call reads all rows.
  public RowLedger ledger() {
    if (ledgerFailure.isPresent()) {
      throw ledgerFailure.get();
    }
    if (!isLedgerFilled) {
      try {
        ledger.addAll(tx);
      } catch (RuntimeException failure) {
        ledgerFailure = Optional.of(failure);
        throw failure;
      }
      isLedgerFilled = true;
    }
    return ledger;
  }

  /// {@return whether the snapshot's rows that survived compaction match this machine's ledger of
  /// saved rows; true if the ledger is lost}
  public boolean goesOnFrom(Workspace workspace, Head head) throws IOException {
    try (RowLedger saved = new RowLedger()) {
      return !workspace.loadLedger(saved, head.position().link())
          || goesOnFrom(saved, head.revision());
    }
  }

  public boolean goesOnFrom(RowLedger saved, long revision) {
    return saved.hasSurvivorsOf(ledger(), revision)
        && saved.hadKeysOf(tx, revision)
        && !saved.goneIn(ledger(), revision).areAsIfWiped();
  }

  /// {@return how many saved keys are missing from the snapshot without a recorded deletion; empty
  /// if the ledger of saved rows is lost}
  public Optional<RowLedger.Gone> findGone(Workspace workspace, Head head) throws IOException {
    try (RowLedger saved = new RowLedger()) {
      return workspace.loadLedger(saved, head.position().link())
          ? Optional.of(saved.goneIn(ledger(), head.revision()))
          : Optional.empty();
    }
  }

  public boolean hasOtherLiveKeys(Keys keys, Head head) {
    return head.revision() <= revision() && LivingRows.differ(head, keys, ledger());
  }

  /// {@return whether a restore bumped the db to the given revision} The row that marks a bump
  /// outlives every compaction, until another bump replaces it.
  public boolean wasBumpedTo(long revision) {
    return tx.requireBucket(EtcdBucket.KEY.bytes())
        .find(new BumpRecord(Revision.of(revision)).rowKey().segment())
        .filter(value -> value.byteSize() == 0)
        .isPresent();
  }

  public boolean hasBumpOf(RestoreRecord restore) {
    return ExtractClaim.hasBumpOf(restore, tx);
  }

  /// Checks whether this snapshot's cluster was restored from an extract by a tool that bumped the
  /// revision again. If so, returns the extract's record, completed with the cluster's id and bump.
  public Optional<RestoreRecord> findBumpedAgain(RestoreRecord extract, long clusterId, Keys keys) {
    return extract.isExtract() && ExtractClaim.hasFurtherBump(extract, keys, tx)
        ? Optional.of(ExtractClaim.claimedBy(extract, clusterId, tx))
        : Optional.empty();
  }

  public boolean claimExtract(Catalog catalog, long clusterId) throws IOException {
    return ExtractClaim.claim(catalog, clusterId, tx);
  }

  /// {@return whether the snapshot lists a member as current or as removed}
  public boolean knows(MemberId member) {
    return Stream.of(EtcdBucket.MEMBERS, EtcdBucket.MEMBERS_REMOVED)
        .flatMap(name -> tx.findBucket(name.bytes()).stream())
        .anyMatch(rows -> rows.find(member.key().segment()).isPresent());
  }

  /// {@return the etcd release that the snapshot's db records; 3.4 if it records none}
  public EtcdRelease release() {
    MetaRows rows = MetaRows.of(tx);
    return rows.clusterVersion()
        .flatMap(EtcdRelease::of)
        .or(() -> rows.schemaVersion().flatMap(EtcdRelease::of))
        .orElse(EtcdRelease.V3_4);
  }

  public Users users() {
    return Users.of(tx);
  }

  public long authRevision() {
    return Ancestry.authRevisionOf(tx);
  }

  public boolean contradicts(Keys keys, LastWrites written) {
    return written.revision() <= revision() && written.contradict(keys, ledger(), tx);
  }

  public SurvivingRowCheck.Finding survivorsOf(SurvivingRowCheck survivors, Folder folder)
      throws IOException {
    return survivors.compare(folder, ledger(), Optional.of(tx));
  }

  /// {@return whether, after a failed hash check, the snapshot differs even from saved rows that an
  /// earlier hash check had confirmed}
  public boolean differsFromProvenRows(Workspace workspace, Head head) throws IOException {
    Optional<Long> agreed = head.findAgreedBeforeDissent();
    try (RowLedger saved = new RowLedger()) {
      return agreed.isPresent()
          && workspace.loadLedger(saved, head.position().link())
          && !saved.hasSurvivorsOf(ledger(), agreed.get());
    }
  }

  /// {@return whether the snapshot contradicts a stored segment that is newer than this machine's
  /// head} Such a segment exists after the work directory was rolled back. The snapshot's rows must
  /// then produce the chain digest in the segment's name.
  public boolean contradictsSegmentBeyond(Keys keys, Head head) throws IOException {
    Optional<ObjectName> segment =
        head.findPassedBy()
            .filter(name -> name.kind() == ObjectKind.SEGMENT && name.to() > head.revision());
    if (segment.isEmpty() || compactRevision() > head.revision()) {
      return false;
    }
    Chain chain = new Chain(keys, head.revision(), head.position().link());
    RowSource rows = rows();
    while (chain.revision() < segment.get().to()) {
      if (!chain.extend(rows, _ -> {})) {
        return false;
      }
    }
    return !chain.link().toHex().startsWith(segment.get().end().link());
  }

  public RowSource rows() {
    return new DbRows(tx);
  }

  public ClusterMetadata metadata() {
    return ClusterMetadata.of(tx);
  }

  /// {@return the snapshot's metadata, with its members as the cluster has listed them}
  public ClusterMetadata metadata(List<MemberRow> listed) {
    return metadata().withMembers(DbMembers.of(tx).correctedBy(listed).rows());
  }

  /// {@return the label of this snapshot as a base, with its members as the cluster has listed
  /// them}
  public Label label(Position position, List<MemberRow> listed) {
    return BaseRest.withMembers(label(position), DbMembers.of(tx).correctedBy(listed).rows(), tx);
  }

  public Position tip(Keys keys, long revision) throws IOException {
    return Chain.tip(keys, rows(), revision, this::compactRevision);
  }

  /// {@return the first position of a new chain of digests that begins with this snapshot}
  public Position start(Keys keys) throws IOException {
    return tip(keys, revision()).withLink(keys.digest("base", downloaded.transfer().sha256()));
  }

  public Label label(Position position) {
    return BaseRest.into(
        position
            .into(Label.of(ObjectKind.BASE, Math.max(1, compactRevision()), revision(), 0, time))
            .with("keys", contents.status().userKeyCount())
            .with("bytes", downloaded.transfer().sizeBytes())
            .with("content", downloaded.transfer().sha256())
            .withAll(
                "crc32c",
                downloaded.transfer().crc32c().stream()
                    .mapToObj(Integer::toUnsignedString)
                    .toList()),
        tx);
  }

  @Override
  public void close() {
    ledger.close();
    tx.close();
    image.close();
  }
}
