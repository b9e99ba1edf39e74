package io.fireweed.host.verify;

import io.fireweed.format.bbolt.CheckReport;
import io.fireweed.format.schema.SnapshotImage.Digest;
import io.fireweed.format.schema.check.SchemaReport;
import io.fireweed.format.schema.check.UnknownEncoding;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.schema.hash.StatusHash;
import java.nio.file.Path;
import java.util.Optional;

/// What a db or snapshot file is worth.
///
/// Invariant: `schema` is there exactly if the structure is clean, since rows of damaged pages mean
/// nothing; `status` if the rows can also be read, `hashKv` if they are sound.
///
/// @param path the file
/// @param digest what the SHA-256 at its end says
/// @param structure findings about pages
/// @param schema findings about rows
/// @param status hash over all buckets, revision, keys and size
/// @param hashKv hash over the history of keys, as a live member gives it
public record VerifyReport(
    Path path,
    Digest digest,
    CheckReport structure,
    Optional<SchemaReport> schema,
    Optional<StatusHash> status,
    Optional<HashKv> hashKv) {
  /// {@return this with the hash of another revision}
  public VerifyReport with(HashKv other) {
    return new VerifyReport(path, digest, structure, schema, status, Optional.of(other));
  }

  /// {@return whether nothing is damaged}
  public boolean isSound() {
    boolean digestHolds =
        switch (digest) {
          case Digest.Absent _, Digest.Valid _ -> true;
          case Digest.Invalid _ -> false;
        };
    return digestHolds && structure.isClean() && schema.map(SchemaReport::isSound).orElse(false);
  }

  /// {@return why the file is not sound, if a newer etcd may be the only reason}
  public Optional<UnknownEncoding> findUnknownEncoding() {
    return schema
        .flatMap(SchemaReport::unknownEncoding)
        .filter(_ -> !(digest instanceof Digest.Invalid));
  }

  /// {@return whether a digest vouches for every byte, free pages included}
  public boolean isDigestProven() {
    return digest instanceof Digest.Valid;
  }
}
