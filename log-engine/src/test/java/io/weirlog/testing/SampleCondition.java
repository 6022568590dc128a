package io.weirlog.testing;

import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/// Skips what [Sampled] leaves to other runs.
final class SampleCondition implements ExecutionCondition {
    private static final String SAMPLE = System.getProperty("weirlog.sample", "");
    private static final long UNTIL_SECONDS = Long.getLong("weirlog.sample.until", Long.MAX_VALUE);
    /// A test that started in time and failed is repeated after all others, however late that is.
    private static final Set<String> IN_TIME = ConcurrentHashMap.newKeySet();

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        var over = Instant.now().getEpochSecond() > UNTIL_SECONDS;
        return AnnotationSupport.findAnnotation(context.getElement(), Sampled.class)
                .map(sampled -> decide(context.getUniqueId(), sampled.value(), SAMPLE, over))
                .orElse(ConditionEvaluationResult.enabled("it is in each run"));
    }

    /// @param samples so many of them have the test once
    /// @param over whether the time for the sample has passed
    static ConditionEvaluationResult decide(String name, int samples, String sample, boolean over) {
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
        if (over && !IN_TIME.contains(name)) {
            return ConditionEvaluationResult.disabled("this sample has it, but the time for the sample is over");
        }
        IN_TIME.add(name);
        return ConditionEvaluationResult.enabled("it is one of this sample");
    }
}
