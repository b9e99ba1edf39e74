package io.fireweed.net.port;

import io.fireweed.net.http.HttpAnswer;
import io.fireweed.net.http.HttpBody;
import io.fireweed.net.http.HttpHead;
import io.fireweed.net.http.HttpReply;
import io.fireweed.net.http.HttpRoutes;

/// The pages of a port that is bound before it is known what answers there.
final class LateRoutes implements HttpRoutes {
  private volatile HttpRoutes routes = LateRoutes::none;

  void become(HttpRoutes offered) {
    routes = offered;
  }

  @Override
  public HttpBody begin(HttpHead head, HttpReply reply) {
    return routes.begin(head, reply);
  }

  private static HttpBody none(HttpHead head, HttpReply reply) {
    reply.send(HttpAnswer.error(503, "not ready"));
    return HttpBody.ignored();
  }
}
