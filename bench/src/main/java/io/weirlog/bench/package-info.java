/// Benchmarks of a node's speed, and of the resource use of nodes and clients.
@NullMarked
package io.weirlog.bench;

import org.jspecify.annotations.NullMarked;
