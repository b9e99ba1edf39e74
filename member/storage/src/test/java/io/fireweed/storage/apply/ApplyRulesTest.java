package io.fireweed.storage.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthEnableRequest;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.format.bbolt.Db;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What releases, and patches of one release, do otherwise with the same entry.
@Tag("server")
class ApplyRulesTest {
  @TempDir Path work;

  private long index;

  @ParameterizedTest
  @CsvSource({
    "3.4.23, 4",
    "3.4.25, 3",
    "3.4.27, 2",
    "3.4.42, 1",
    "3.4.44, 0",
    "3.5.7, 4",
    "3.5.29, 1",
    "3.5.30, 0",
    "3.6.0, 2",
    "3.6.10, 1",
    "3.6.11, 0",
    "3.7.0, 0"
  })
  void patchesCheckPermissionsMoreAndMore(String version, int outdated) {
    assertThat(Replay.rules(version).outdatedChecks()).hasSize(outdated);
  }

  @Test
  void rootMayEndALeaseUnderAnOldAuthRevisionSince3427() throws IOException {
    assertThat(endLeaseWhileUsersChange("3.4.23"))
        .isEqualTo(new ApplyResult.Rejected(EtcdError.AUTH_OLD_REVISION));
    assertThat(endLeaseWhileUsersChange("3.4.27")).isInstanceOf(ApplyResult.LeaseRevoked.class);
    assertThat(endLeaseWhileUsersChange("3.5.30")).isInstanceOf(ApplyResult.LeaseRevoked.class);
  }

  private ApplyResult endLeaseWhileUsersChange(String version) throws IOException {
    index = 0;
    try (Db db = Replay.create(work.resolve(version));
        Applier applier = Replay.applier(db, version)) {
      apply(applier, 0, request -> request.getAuthUserAddBuilder().setName("root"));
      apply(
          applier,
          0,
          request -> request.getAuthUserGrantRoleBuilder().setUser("root").setRole("root"));
      apply(applier, 0, request -> request.getLeaseGrantBuilder().setID(7).setTTL(60));
      apply(
          applier,
          0,
          request -> request.getPutBuilder().setKey(ByteString.copyFromUtf8("a")).setLease(7));
      apply(applier, 0, request -> request.setAuthEnable(AuthEnableRequest.getDefaultInstance()));
      long before = applier.auth().revision();
      apply(applier, before, request -> request.getAuthRoleAddBuilder().setName("r"));
      return apply(applier, before, request -> request.getLeaseRevokeBuilder().setID(7));
    }
  }

  private ApplyResult apply(
      Applier applier, long authRevision, Consumer<InternalRaftRequest.Builder> content)
      throws IOException {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    if (authRevision != 0) {
      request.getHeaderBuilder().setUsername("root").setAuthRevision(authRevision);
    }
    content.accept(request);
    return applier.apply(RequestStream.entry(++index, request.build()));
  }

  @ParameterizedTest
  @CsvSource({
    "3.4.44, false",
    "3.5.30, false",
    "3.5.31, true",
    "3.6.11, false",
    "3.6.12, true",
    "3.7.0, true"
  })
  void anUpdateKeepsALearnerFromThesePatchesOn(String version, boolean keeps) {
    assertThat(Replay.rules(version).keepsLearners(Optional.empty())).isEqualTo(keeps);
  }
}
