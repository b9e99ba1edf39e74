/// The guide for Patroni, followed with Debian's `patroni` and PostgreSQL on loopback. The tests
/// are skipped without those.
@NullMarked
package io.fireweed.it.patroni;

import org.jspecify.annotations.NullMarked;
