package io.weirlog.metadata.core;

import io.weirlog.common.Invariant;
import io.weirlog.common.OffsetGaps;
import io.weirlog.common.Printable;
import io.weirlog.wire.MirrorMark;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The legal values of a config.
public sealed interface TopicConfigType {
    /// Returns why `value` is invalid, phrased to follow the config's name, or empty if it is valid.
    Optional<String> problem(String value);

    /// The legal values in words, such as "true or false".
    String words();

    /// A whole number of `min` to `max`, both included.
    record Whole(long min, long max) implements TopicConfigType {
        public Whole {
            Invariant.check(min <= max, "no number from %s to %s", min, max);
        }

        @Override
        public Optional<String> problem(String value) {
            try {
                long number = Long.parseLong(value);
                return number >= min && number <= max ? Optional.empty() : Optional.of(expected(value));
            } catch (NumberFormatException e) {
                return Optional.of(expected(value));
            }
        }

        @Override
        public String words() {
            return "a whole number " + (max == Long.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max);
        }

        private String expected(String value) {
            return "must be " + words() + ", not " + quoted(value);
        }
    }

    /// A number of `min` to `max`, both included.
    record Fraction(double min, double max) implements TopicConfigType {
        @Override
        public Optional<String> problem(String value) {
            try {
                double number = Double.parseDouble(value);
                return number >= min && number <= max ? Optional.empty() : Optional.of(expected(value));
            } catch (NumberFormatException e) {
                return Optional.of(expected(value));
            }
        }

        @Override
        public String words() {
            return "a number from " + min + " to " + max;
        }

        private String expected(String value) {
            return "must be " + words() + ", not " + quoted(value);
        }
    }

    /// `true` or `false`.
    record Flag() implements TopicConfigType {
        @Override
        public Optional<String> problem(String value) {
            return value.equals("true") || value.equals("false")
                    ? Optional.empty()
                    : Optional.of("must be " + words() + ", not " + quoted(value));
        }

        @Override
        public String words() {
            return "true or false";
        }
    }

    record OneOf(List<String> values) implements TopicConfigType {
        public OneOf {
            values = List.copyOf(values);
        }

        @Override
        public Optional<String> problem(String value) {
            return values.contains(value)
                    ? Optional.empty()
                    : Optional.of("must be " + words() + ", not " + quoted(value));
        }

        @Override
        public String words() {
            return "one of " + String.join(", ", values);
        }
    }

    /// One or more of `values`, each once, with commas between them.
    record SomeOf(List<String> values) implements TopicConfigType {
        public SomeOf {
            values = List.copyOf(values);
        }

        @Override
        public Optional<String> problem(String value) {
            var items = split(value);
            return values.containsAll(items) && new HashSet<>(items).size() == items.size()
                    ? Optional.empty()
                    : Optional.of("must list " + words() + ", not " + quoted(value));
        }

        @Override
        public String words() {
            return "some of " + String.join(", ", values);
        }

        static List<String> split(String value) {
            return Arrays.stream(value.split(",", -1)).map(String::strip).toList();
        }
    }

    /// `*`, or any number of `PARTITION:BROKER` with commas between them.
    record Replicas() implements TopicConfigType {
        private static final Pattern REPLICA = Pattern.compile("([0-9]+:[0-9]+)?");

        @Override
        public Optional<String> problem(String value) {
            return value.length() <= Short.MAX_VALUE
                            && (value.equals("*")
                                    || SomeOf.split(value).stream().allMatch(REPLICA.asMatchPredicate()))
                    ? Optional.empty()
                    : Optional.of("must be " + words() + ", not " + quoted(value));
        }

        @Override
        public String words() {
            return "* or a list of PARTITION:BROKER, in at most " + Short.MAX_VALUE + " characters";
        }
    }

    /// The name of something else in the cluster; empty for none.
    record Name() implements TopicConfigType {
        private static final int CHARS_MAX = 249;

        @Override
        public Optional<String> problem(String value) {
            return value.length() <= CHARS_MAX && value.chars().noneMatch(Character::isISOControl)
                    ? Optional.empty()
                    : Optional.of("must be " + words() + ", not " + quoted(value));
        }

        @Override
        public String words() {
            return "a name of at most " + CHARS_MAX + " characters";
        }
    }

    /// Printable ASCII text that only clients interpret.
    record Text(int charsMax) implements TopicConfigType {
        @Override
        public Optional<String> problem(String value) {
            return value.length() <= charsMax && value.chars().allMatch(one -> one >= ' ' && one <= '~')
                    ? Optional.empty()
                    : Optional.of("must be " + words() + ", not " + quoted(value));
        }

        @Override
        public String words() {
            return "at most " + charsMax + " printable ASCII characters";
        }
    }

    record Gaps() implements TopicConfigType {
        @Override
        public Optional<String> problem(String value) {
            return OffsetGaps.parse(value).isPresent()
                    ? Optional.empty()
                    : Optional.of("must be " + words() + ", not " + quoted(value));
        }

        @Override
        public String words() {
            return "the gaps that weirlog mirror sets, such as 3/1073741924/1073741824";
        }
    }

    /// The text of a [MirrorMark]. Guards compare texts, so each mark has only one spelling.
    record Mark() implements TopicConfigType {
        @Override
        public Optional<String> problem(String value) {
            return MirrorMark.parse(value).map(MirrorMark::text).equals(Optional.of(value))
                            && value.chars().noneMatch(Character::isISOControl)
                    ? Optional.empty()
                    : Optional.of("must be " + words() + ", not " + quoted(value));
        }

        @Override
        public String words() {
            return "a mark that weirlog mirror sets, such as demoted/0";
        }
    }

    private static String quoted(String value) {
        int charsMax = 64;
        return '"' + Printable.text(value.length() <= charsMax ? value : value.substring(0, charsMax) + "…") + '"';
    }
}
