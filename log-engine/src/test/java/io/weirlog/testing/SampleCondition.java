package io.weirlog.testing;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/// Skips what [Sampled] leaves to other runs.
final class SampleCondition implements ExecutionCondition {
    private static final String SAMPLE = System.getProperty("weirlog.sample", "");

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        var sampled = AnnotationSupport.findAnnotation(context.getElement(), Sampled.class);
        if (sampled.isEmpty() || SAMPLE.equals("all")) {
            return ConditionEvaluationResult.enabled("it is taken");
        }
        if (SAMPLE.isEmpty()) {
            return ConditionEvaluationResult.disabled("it is long: -Dweirlog.sample=all runs it");
        }
        // By its name, so that a test more or less shifts no other.
        var place =
                Math.floorMod(context.getUniqueId().hashCode(), sampled.get().value());
        return Math.floorMod(Long.parseLong(SAMPLE), (long) sampled.get().value()) == place
                ? ConditionEvaluationResult.enabled("it is one of this sample")
                : ConditionEvaluationResult.disabled("another sample has it: -Dweirlog.sample=" + place + ", or =all");
    }
}
