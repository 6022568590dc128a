/// The command `weirlog`. Begin with [io.weirlog.cli.Main]; `Subcommands` lists the commands. Each area of commands has
/// its own package, with one class for each command, and `support` has what they share.
@NullMarked
package io.weirlog.cli;

import org.jspecify.annotations.NullMarked;
