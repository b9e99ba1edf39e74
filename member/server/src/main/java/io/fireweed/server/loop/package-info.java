/// What drives the consensus core of a member.
///
/// | piece | does | may wait for |
/// |---|---|---|
/// | [CoreTurns] | gives the core what comes in, and hands out what it wants done | nothing |
/// | [LogTurns] | writes the log, then sends what rests on it | the disk |
/// | [StateTurns] | applies, in the order of the log | the state |
///
/// None of them has a thread, a clock or chance of its own, so a simulator can drive them too.
/// [RaftLoop] gives each a thread; to a member that is alone, one for all. [Loop] is what others
/// see of it. A [LogTask] or [StateTask] goes from the core's piece to another and comes back.
///
/// Who may call: the member. Invariants: no promise is sent and no entry applied before this
/// member's own log has forced it; a leader sends entries before it writes them; a failed write
/// ends the loop, and with it everything that waits.
@NullMarked
package io.fireweed.server.loop;

import org.jspecify.annotations.NullMarked;
