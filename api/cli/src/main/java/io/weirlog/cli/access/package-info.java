/// The commands `user`, `token`, `acl`, `quota` and `tls`. Begin with `AccessCommands`, which lists most of them.
/// `AclOptions` turns options into access rules.
@NullMarked
package io.weirlog.cli.access;

import org.jspecify.annotations.NullMarked;
