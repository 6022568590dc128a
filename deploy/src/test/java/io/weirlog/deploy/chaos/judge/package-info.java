/// Decides from the evidence of a run whether the cluster kept its promises. Begin with `Judge`.
@NullMarked
package io.weirlog.deploy.chaos.judge;

import org.jspecify.annotations.NullMarked;
