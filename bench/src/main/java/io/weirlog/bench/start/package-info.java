/// Measures a node's start-up time and idle memory.
@NullMarked
package io.weirlog.bench.start;

import org.jspecify.annotations.NullMarked;
