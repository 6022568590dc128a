/// The time of day of a node. All its parts read one [ClusterClock], so a wrong clock of the machine misdates nothing.
@NullMarked
package io.weirlog.server.clock;

import org.jspecify.annotations.NullMarked;
