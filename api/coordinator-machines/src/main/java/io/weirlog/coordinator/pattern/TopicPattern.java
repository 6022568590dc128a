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
    /// RE2/J never finishes folding the case of these characters.
    private static final String UNFOLDABLE = "[\\x{1C80}-\\x{1C88}]|\\\\x\\{0*1[cC]8[0-8]\\}";
    /// A range in a class that may begin below those characters and end above them.
    private static final String WIDE_RANGE =
            "\\[.*[\\x00-\\x{1C7F}]-(?:\\\\?[^\\x00-\\x{1C7F}]|\\\\x\\{0*[1-9a-fA-F][[:xdigit:]]{3})";

    private static final Pattern MAY_NOT_FOLD = Pattern.compile(UNFOLDABLE + "|" + WIDE_RANGE, Pattern.DOTALL);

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
        if (IGNORES_CASE.matcher(text).find() && MAY_NOT_FOLD.matcher(text).find()) {
            return Optional.of("a pattern that ignores case must not include U+1C80 to U+1C88:"
                    + " leave them out of its ranges, and write the ends of those without escapes");
        }
        try {
            Pattern.compile(text);
            return Optional.empty();
        } catch (PatternSyntaxException e) {
            return Optional.of("the pattern is not a regular expression in RE2 syntax: " + e.getDescription());
        }
    }
}
