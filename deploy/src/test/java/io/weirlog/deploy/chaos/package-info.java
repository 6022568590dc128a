/// Runs real nodes with all features and workloads on, under faults and operations that a seed draws. Begin with
/// `Chaos`.
@NullMarked
package io.weirlog.deploy.chaos;

import org.jspecify.annotations.NullMarked;
