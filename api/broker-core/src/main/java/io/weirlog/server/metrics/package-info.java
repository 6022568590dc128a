/// The meters of a node and the log of slow requests. [NodeMeters] holds the registry, and [RequestMonitor] measures
/// requests. Meters of a single feature stay in that feature's package.
@NullMarked
package io.weirlog.server.metrics;

import org.jspecify.annotations.NullMarked;
