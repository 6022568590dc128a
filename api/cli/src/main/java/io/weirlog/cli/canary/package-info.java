/// `weirlog canary`, which writes numbered records to a running cluster and reads them back. Begin with
/// `PartitionChecker`, which judges one partition without I/O. `PartitionProbe` feeds it, and `Canary` runs the probes.
@NullMarked
package io.weirlog.cli.canary;

import org.jspecify.annotations.NullMarked;
