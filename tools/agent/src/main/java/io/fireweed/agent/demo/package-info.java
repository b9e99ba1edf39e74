/// What `fireweed ui --demo` shows: real members, real backups, and an invented hour.
///
/// [Demo] starts and ends it. [Story] says what happens when, with the objects of [Workloads].
@NullMarked
package io.fireweed.agent.demo;

import org.jspecify.annotations.NullMarked;
