/// `weirlog mirror`: the options, output and metrics of the commands. The work is done in `io.weirlog.mirror`.
@NullMarked
package io.weirlog.cli.mirror;

import org.jspecify.annotations.NullMarked;
