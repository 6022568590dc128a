/// Collects the cluster's state ([ClusterStateCollector]), and sums up its problems ([ClusterHealth]). The package
/// `explain` finds their causes.
@NullMarked
package io.weirlog.server.health;

import org.jspecify.annotations.NullMarked;
