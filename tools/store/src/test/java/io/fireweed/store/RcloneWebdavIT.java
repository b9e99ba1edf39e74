package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.UnavailableException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("stores")
@Tag("release")
class RcloneWebdavIT extends FaultyStoreContract {
  @Override
  String start() throws IOException {
    server = StoreServer.webdav(scratch);
    return server.location("place");
  }

  @Override
  boolean isAtomic() {
    return false;
  }

  @Test
  void aRenameThatFailsLeavesTheOldObject() throws IOException {
    store.put("renamed/head", ONE);
    proxy.treat(request ->
        request.method().equals("MOVE")
            ? new FaultyProxy.Fail(500, "InternalError")
            : new FaultyProxy.Pass());
    assertThatThrownBy(() -> faulty().put("renamed/head", TWO))
        .isInstanceOf(UnavailableException.class);
    assertThat(read(store, "renamed/head")).isEqualTo(ONE);
  }

  @Test
  void aReplacementThatIsBrokenOffHalfwayLeavesOneObject() throws IOException {
    ObjectStore faulty = faulty();
    store.put("broken/head", ONE);
    AtomicBoolean deleted = new AtomicBoolean();
    proxy.treat(request ->
        deleted.getAndSet(deleted.get() || request.method().equals("DELETE"))
            ? new FaultyProxy.Fail(403, "Gone")
            : new FaultyProxy.Pass());
    // Newer releases of rclone delete nothing, and succeed.
    assertThat(catchThrowable(() -> faulty.put("broken/head", TWO)) != null)
        .isEqualTo(deleted.get());
    assertThat(read(store, "broken/head")).isEqualTo(TWO);
    assertThat(store.list("broken/")).containsExactly(new ObjectStore.Entry("broken/head", 3));
    store.delete("broken/head");
    assertThat(store.exists("broken/head")).isFalse();
  }
}
