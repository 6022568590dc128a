/// The last hour of a broker's measurements, for the console's charts. Begin with [RecentMetrics].
@NullMarked
package io.weirlog.server.history;

import org.jspecify.annotations.NullMarked;
