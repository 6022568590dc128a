/// Decides when delayed records move, and where to. Begin with [DelaySteps], then [StepMover].
@NullMarked
package io.weirlog.coordinator.delay;

import org.jspecify.annotations.NullMarked;
