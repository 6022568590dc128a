package io.weirlog.testing;

import java.time.Instant;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/// Skips what [Sampled] leaves to other runs.
final class SampleCondition implements ExecutionCondition {
    private static final String SAMPLE = System.getProperty("weirlog.sample", "");
    private static final long UNTIL_SECONDS = Long.getLong("weirlog.sample.until", Long.MAX_VALUE);

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        var late = Instant.now().getEpochSecond() > UNTIL_SECONDS;
        return AnnotationSupport.findAnnotation(context.getElement(), Sampled.class)
                .map(sampled -> decide(context.getUniqueId(), sampled.value(), SAMPLE, late))
                .orElse(ConditionEvaluationResult.enabled("it is in each run"));
    }

    /// @param samples so many of them have the test once
    static ConditionEvaluationResult decide(String name, int samples, String sample, boolean late) {
        if (sample.equals("all")) {
            return ConditionEvaluationResult.enabled("all are taken");
        }
        if (sample.isEmpty()) {
            return ConditionEvaluationResult.disabled("it is long: -Dweirlog.sample=all runs it");
        }
        // By its name, so that a test more or less shifts no other.
        var place = Math.floorMod(name.hashCode(), samples);
        if (Math.floorMod(Long.parseLong(sample), samples) != place) {
            return ConditionEvaluationResult.disabled("another sample has it: -Dweirlog.sample=" + place + ", or =all");
        }
        return late
                ? ConditionEvaluationResult.disabled("this sample has it, but the time for the sample is over")
                : ConditionEvaluationResult.enabled("it is one of this sample");
    }
}
