/// Measures outages and failovers: see `bench/failover --help`.
@NullMarked
package io.weirlog.bench.failover;

import org.jspecify.annotations.NullMarked;
