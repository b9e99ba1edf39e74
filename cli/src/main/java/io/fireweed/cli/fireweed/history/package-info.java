/// The verbs that show past keys and their changes: `ls`, `get`, `diff`, `log`, `changes` and
/// `usage`.
@NullMarked
package io.fireweed.cli.fireweed.history;

import org.jspecify.annotations.NullMarked;
