package io.fireweed.store.http;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.store.remote.Attempts;
import io.fireweed.store.remote.Setback;
import io.fireweed.store.remote.StoreErrors;
import java.util.Optional;

/// Names the part between this machine and a bucket that made a request fail: the proxy, or the
/// scheme, host or path of the endpoint.
///
/// No endpoint is refused for its looks alone, since a gateway may be named like its bucket.
public record EndpointDiagnosis(Network network, String bucket) implements Attempts.Diagnosis {
  @Override
  public Fault explain(Setback setback, boolean hasEverAnswered) {
    Optional<Fault> cause = Optional.empty();
    if (StoreErrors.isWithoutStoresAnswer(setback)) {
      cause =
          network
              .findDeadProxy()
              .or(() -> hasEverAnswered ? Optional.empty() : network.findWrongScheme());
    }
    return cause
        .or(() -> network.endpoint().flatMap(endpoint -> findBucketIn(endpoint, setback)))
        .orElse(setback.fault());
  }

  private Optional<Fault> findBucketIn(ServerAddress endpoint, Setback setback) {
    if (!StoreErrors.mayBeMisaddressed(setback)) {
      return Optional.empty();
    }
    String found;
    if (endpoint.host().startsWith(bucket + ".")
        || (endpoint.path() + "/").contains("/" + bucket + "/")) {
      found = "the endpoint contains the name " + bucket + ", so requests name it twice";
    } else if (StoreErrors.isListReadAsObject(setback)) {
      found =
          "the endpoint has a "
              + (endpoint.path().isEmpty() ? "host" : "path")
              + " that the store reads as a bucket";
    } else {
      return Optional.empty();
    }
    Fault fault = setback.fault();
    String message = fault.getMessage() + "; " + found;
    String hint =
        "take the bucket or container out of the endpoint; its name belongs only behind s3:// or azblob://";
    return Optional.of(
        fault instanceof UnavailableException
            ? new UnavailableException(Code.STORAGE_MISCONFIGURED, message, hint)
            : new RefusedException(Code.STORAGE_MISCONFIGURED, message, hint));
  }
}
