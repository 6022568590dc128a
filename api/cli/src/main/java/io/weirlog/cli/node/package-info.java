/// The commands that run or probe a node (`server`, `dev`, `quickstart`, `probe`), and the logging of a node's process.
/// Begin with `NodeCommand`, the base of `server` and `dev`.
@NullMarked
package io.weirlog.cli.node;

import org.jspecify.annotations.NullMarked;
