package io.fireweed.store.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("stores")
class StoreErrorsTest {
  @Test
  void answersOfAnotherKindOfServerPointAtTheEndpoint() {
    Throwable page = catchThrowable(() -> StoreErrors.requireNoPage(200, Optional.of("text/html")));

    assertThat(
            List.of(
                StoreErrors.answered(404, "", Optional.empty()),
                Setback.of(StoreErrors.unanswered(new IOException(page))),
                Setback.of(StoreErrors.unanswered(new XMLStreamException()))))
        .allMatch(StoreErrors::mayBeMisaddressed)
        .allMatch(StoreErrors::isWithoutStoresAnswer);
  }

  @Test
  void aStoreThatWantsTheBucketInTheHostNameSaysHow() {
    Setback refused = StoreErrors.answered(403, "SecondLevelDomainForbidden", Optional.empty());

    assertThat(refused.fault().hint().orElseThrow().text()).contains("path-style=false");
  }

  @Test
  void aRefusalOfTheStoreDoesNotPointAtTheEndpoint() {
    Setback denied = StoreErrors.answered(403, "AccessDenied", Optional.empty());

    assertThat(StoreErrors.mayBeMisaddressed(denied)).isFalse();
    assertThat(StoreErrors.isWithoutStoresAnswer(denied)).isFalse();
  }
}
