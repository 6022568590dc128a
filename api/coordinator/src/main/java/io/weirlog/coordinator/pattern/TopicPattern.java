package io.weirlog.coordinator.pattern;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;

/// A pattern over topic names, or other names. RE2 matches in linear time, and [#problem] bounds the
/// rest, so untrusted patterns are safe.
public final class TopicPattern {
    private static final long COMPILED_BYTES_MAX = 4 << 20;
    private static final long DEPTH_MAX = 2_500;
    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*i");
    private static final Pattern HIGH_CHARACTER =
            Pattern.compile("[^\\x00-\\x{FFF}]|\\\\x\\{0*[1-9a-fA-F][[:xdigit:]]{3}");

    private final Pattern pattern;

    private TopicPattern(Pattern pattern) {
        this.pattern = pattern;
    }

    /// @throws PatternSyntaxException if `text` is not valid RE2 syntax; validate it with [#problem] first
    public static TopicPattern compile(String text) {
        return new TopicPattern(Pattern.compile(text));
    }

    public boolean matches(String topic) {
        return pattern.matches(topic);
    }

    /// Returns why `text` is not a valid pattern, or empty if it is.
    public static Optional<String> problem(String text) {
        var cost = new PatternCost(text);
        if (cost.bytes() > COMPILED_BYTES_MAX) {
            return Optional.of(
                    "a compiled pattern may take at most %d bytes, this one would take %d: shorten it, or its repetitions"
                            .formatted(COMPILED_BYTES_MAX, cost.bytes()));
        }
        if (cost.depth() > DEPTH_MAX) {
            return Optional.of("a compiled pattern may be at most %d deep, this one would be %d: use fewer operators"
                    .formatted(DEPTH_MAX, cost.depth()));
        }
        // RE2/J never finishes folding U+1C80 to U+1C88, also within a range.
        if (IGNORES_CASE.matcher(text).find() && HIGH_CHARACTER.matcher(text).find()) {
            return Optional.of("a pattern that ignores case may have no characters above U+0FFF");
        }
        try {
            Pattern.compile(text);
            return Optional.empty();
        } catch (PatternSyntaxException e) {
            return Optional.of("the pattern is not a regular expression in RE2 syntax: " + e.getDescription());
        }
    }
}
