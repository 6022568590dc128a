/// The parts of a node's `MemoryPlan` that the modules below the broker need. The package is internal and no API for
/// programs.
@NullMarked
package io.weirlog.memory;

import org.jspecify.annotations.NullMarked;
