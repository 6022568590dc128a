/// Runs unchanged product code on virtual time, in one thread. [Redirects] sends its calls of clocks, timers, threads
/// and waits to the current [SimProcess].
@NullMarked
package io.weirlog.simulation.runtime;

import org.jspecify.annotations.NullMarked;
