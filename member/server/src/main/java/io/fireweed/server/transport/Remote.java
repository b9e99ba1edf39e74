package io.fireweed.server.transport;

import io.fireweed.format.schema.MemberId;
import java.util.List;

/// A member that this one does not know yet, since it lags behind: it gets answers, nothing more.
///
/// Without that a leader that is not known could not bring this member up to date, and so never
/// become known.
record Remote(MemberId member, List<String> urls, Pipeline pipeline) {
  static Remote of(MemberId member, List<String> urls, TransportContext here) {
    return new Remote(
        member,
        List.copyOf(urls),
        new Pipeline(member, new UrlPicker(urls), here, new PeerStatus(member, here)));
  }
}
