/// The command `cluster check-change`. `ChangeRules` decides, from a `Change` and a `LiveCluster`.
@NullMarked
package io.weirlog.cli.change;

import org.jspecify.annotations.NullMarked;
