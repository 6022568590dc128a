/// The `bench` commands, which measure a running cluster. Begin with `BenchProduceCommand` and `BenchWriter`. `Pace`,
/// `Latencies` and `Pauses` do the measuring, and do not depend on the command line.
@NullMarked
package io.weirlog.cli.bench;

import org.jspecify.annotations.NullMarked;
