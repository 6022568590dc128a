package io.weirlog.coordinator.delay;

import io.weirlog.simulation.runtime.Replaces;

/// Limits delayed records to the first steps, because each step costs a run three replicas. A longer wait repeats the
/// last step, as it does in the product.
public final class FewerSteps {
    public static final int COUNT = 2;

    private FewerSteps() {}

    @Replaces(DelaySteps.class)
    public static int stepFor(long remainingMillis) {
        return Math.min(COUNT - 1, DelaySteps.stepFor(remainingMillis));
    }

    @Replaces(DelaySteps.class)
    public static int stepAfter(int postponements) {
        return Math.min(COUNT - 1, DelaySteps.stepAfter(postponements));
    }
}
