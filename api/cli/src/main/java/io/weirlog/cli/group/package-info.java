/// The `group` commands. Begin with `GroupCommand`. `consume --group` is in the package `record`.
@NullMarked
package io.weirlog.cli.group;

import org.jspecify.annotations.NullMarked;
