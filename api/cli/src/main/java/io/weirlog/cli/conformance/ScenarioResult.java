package io.weirlog.cli.conformance;

/// The result of one scenario with one driver.
public sealed interface ScenarioResult {
    record Passed() implements ScenarioResult {}

    /// @param why which step, and what was wrong
    record Failed(String why) implements ScenarioResult {}

    /// The driver reported that its client lacks a required feature.
    record Unsupported(String why) implements ScenarioResult {}

    record Skipped(String why) implements ScenarioResult {}

    /// Returns the label for the report's table.
    default String word() {
        return switch (this) {
            case Passed _ -> "ok";
            case Failed _ -> "FAILED";
            case Unsupported _ -> "unsupported";
            case Skipped _ -> "skipped";
        };
    }

    default String detail() {
        return switch (this) {
            case Passed _ -> "";
            case Failed(var why) -> why;
            case Unsupported(var why) -> why;
            case Skipped(var why) -> why;
        };
    }
}
