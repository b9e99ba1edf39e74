package io.fireweed.store.s3;

import io.fireweed.store.remote.Attempts;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// The requests that list and delete versions in a bucket.
record S3VersionCalls(S3Client s3, String bucket, String prefix, Attempts attempts) {
  /// Keeps a backlog of old versions from holding up the write that finds it.
  private static final int MAX_LISTED = 20;

  /// @param isOld whether the store says that it is not the current one
  record Version(String name, String id, boolean isOld) {}

  /// {@return the id in the answer to an upload, if it has one}
  static Optional<String> findId(PutObjectResponse answer) {
    return Optional.ofNullable(answer.versionId())
        .filter(id -> !id.isBlank() && !id.equals("null"));
  }

  /// {@return the first delete markers, and then versions, of the names that begin so; nothing if
  /// the store does not know versions}
  Optional<List<Version>> findAll(String start) throws IOException {
    return attempts.run(
        start,
        () -> {
          try {
            return Optional.of(
                versions(
                    s3.listObjectVersions(
                        list -> list.bucket(bucket).prefix(prefix + start).maxKeys(MAX_LISTED))));
          } catch (S3Exception e) {
            if (S3Remote.isNotImplemented(e)) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  private List<Version> versions(ListObjectVersionsResponse page) {
    return Stream.concat(
            page.deleteMarkers().stream()
                .flatMap(one -> version(one.key(), one.versionId(), one.isLatest())),
            page.versions().stream()
                .flatMap(one -> version(one.key(), one.versionId(), one.isLatest())))
        .toList();
  }

  private Stream<Version> version(
      @Nullable String key, @Nullable String id, @Nullable Boolean isLatest) {
    return key == null || !key.startsWith(prefix) || id == null || id.isBlank()
        ? Stream.empty()
        : Stream.of(new Version(key.substring(prefix.length()), id, isLatest != null && !isLatest));
  }

  void delete(String name, String id) throws IOException {
    attempts.run(
        name,
        () -> {
          try {
            s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + name).versionId(id));
            return true;
          } catch (S3Exception e) {
            // Another agent may have been faster.
            if (e.statusCode() == 404) {
              return false;
            }
            throw e;
          }
        });
  }
}
