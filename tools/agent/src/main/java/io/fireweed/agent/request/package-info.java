/// How a command asks the agent on its machine: through the [Mailbox] in the work directory that
/// they share. [AgentCalls] is the command's side. [Answers] use the same format as the labels in a
/// repository.
///
/// A [StatusReader] asks about many clusters at once, and reads the repository if no agent runs.
@NullMarked
package io.fireweed.agent.request;

import org.jspecify.annotations.NullMarked;
