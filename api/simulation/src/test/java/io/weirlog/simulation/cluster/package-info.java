/// Tests of whole clusters in virtual time.
@NullMarked
package io.weirlog.simulation.cluster;

import org.jspecify.annotations.NullMarked;
