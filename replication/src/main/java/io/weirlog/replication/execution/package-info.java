/// The threads and the time of replication. Begin with [Execution]: production uses [ThreadedExecution], and the
/// simulator supplies its own.
@NullMarked
package io.weirlog.replication.execution;

import org.jspecify.annotations.NullMarked;
