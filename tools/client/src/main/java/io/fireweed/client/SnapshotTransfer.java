package io.fireweed.client;

import io.fireweed.format.wire.Bytes;
import java.util.OptionalInt;

/// A db that a member streamed whole, its digest checked.
///
/// @param sizeBytes bytes written, the 32 of the digest included
/// @param sha256 the digest, of everything before it
/// @param crc32c of the very bytes that had that digest; nothing for a snapshot from a file
/// @param storageVersion as the member told it; empty before 3.6
public record SnapshotTransfer(
    long sizeBytes, Bytes sha256, OptionalInt crc32c, String storageVersion) {}
