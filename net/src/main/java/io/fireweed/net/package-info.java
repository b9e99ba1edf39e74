/// Ports, HTTP, metrics, TLS and dialling. Nothing here knows a member.
@NullMarked
package io.fireweed.net;

import org.jspecify.annotations.NullMarked;
