package io.weirlog.deploy;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/// Skips a test whose tools are missing and names them. With `WEIRLOG_REQUIRE_TOOLS` in the environment it fails
/// instead: where all tools are installed, a test that is skipped would go unnoticed. Tools that cannot be
/// installed are never required.
final class ToolCondition implements ExecutionCondition {
    private static final Map<Tool, Boolean> USABLE = new ConcurrentHashMap<>();

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        var lacking =
                context.getElement().flatMap(element -> AnnotationSupport.findAnnotation(element, Needs.class)).stream()
                        .flatMap(needs -> Arrays.stream(needs.value()))
                        .filter(tool -> !USABLE.computeIfAbsent(tool, Tool::isUsable))
                        .toList();
        var missing = lacking.stream().map(tool -> tool.description).collect(Collectors.joining("; "));
        if (missing.isEmpty()) {
            return ConditionEvaluationResult.enabled("all tools are there");
        }
        if (System.getenv("WEIRLOG_REQUIRE_TOOLS") != null && lacking.stream().anyMatch(Tool::isInstallable)) {
            throw new AssertionError("missing, though WEIRLOG_REQUIRE_TOOLS is set: " + missing);
        }
        System.out.println("skipped " + context.getDisplayName() + ", for want of " + missing);
        return ConditionEvaluationResult.disabled("not installed: " + missing);
    }
}
