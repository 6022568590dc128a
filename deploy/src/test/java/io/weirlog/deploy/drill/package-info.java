/// The drills whose steps happen on a node's machine, and the check that all drills together cover the manual.
@NullMarked
package io.weirlog.deploy.drill;

import org.jspecify.annotations.NullMarked;
