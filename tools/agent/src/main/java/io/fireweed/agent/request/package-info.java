/// How a command asks the agent on its machine: through the [Mailbox] in their work directory.
/// [AgentCalls] is the command's side. [Answers] are written as the labels of a repository are.
///
/// A [StatusReader] asks for many clusters at once, and reads the repository where no agent runs.
@NullMarked
package io.fireweed.agent.request;

import org.jspecify.annotations.NullMarked;
