/// Text that people write for these programs: [HumanText] in files, [RawWords] in commands.
/// [ShellWord] quotes a word of a command that they are told to type.
///
/// Who may call: whoever reads such text. Depends on nothing.
@NullMarked
package io.fireweed.format.text;

import org.jspecify.annotations.NullMarked;
