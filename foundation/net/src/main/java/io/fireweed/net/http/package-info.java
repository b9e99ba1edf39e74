/// What a page of HTTP/1.1 is, whoever carries its bytes.
///
/// Reading order:
///
/// 1. [HttpRoutes]: the one thing a port needs to know. A request arrives as [HttpHead], its body
///    goes to an [HttpBody], and the answer leaves through an [HttpReply].
/// 2. [HttpAnswer]: a whole answer.
/// 3. [RouteTable]: which path goes where.
///
/// Invariants: a route answers every request once, and never blocks the thread it is called on.
@NullMarked
package io.fireweed.net.http;

import org.jspecify.annotations.NullMarked;
