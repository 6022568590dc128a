package io.weirlog.schemas;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Decides which numbers a type holds, in all formats. A number stays text until its type is known.
public final class Numbers {
    /// Printing a number takes more than linear time.
    public static final int DIGITS_MAX = 1000;

    /// The strings that stand for the floating-point values that JSON lacks.
    public static final Set<String> NON_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private static final int QUOTED_CHARS_MAX = 50;
    private static final Pattern INTEGER = Pattern.compile("-?\\d+");

    /// A type cannot hold a number. The caller adds the field's name.
    public static final class Misfit extends RuntimeException {
        private final boolean roundable;

        private Misfit(String reason, boolean roundable) {
            super(reason, null, false, false);
            this.roundable = roundable;
        }

        public Optional<Leniency> remedy() {
            return roundable ? Optional.of(Leniency.ROUND_FRACTIONS) : Optional.empty();
        }

        public SchemaException at(String field) {
            return new SchemaException(field + ": " + getMessage(), remedy());
        }
    }

    private Numbers() {}

    public static Misfit misfit(String text, String problem) {
        return new Misfit(brief(text) + " " + problem, false);
    }

    public static String brief(String text) {
        return text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
    }

    /// The result may have any exponent, so callers check its size before they compute with it.
    public static BigDecimal parse(String text) {
        if (text.length() > DIGITS_MAX + "-0.".length()) {
            throw misfit(text, "has more than " + DIGITS_MAX + " digits");
        }
        try {
            var value = new BigDecimal(text);
            // Stripping zeros must not overflow the scale.
            if (Math.abs((long) value.scale()) < Integer.MAX_VALUE - 2 * DIGITS_MAX) {
                return value;
            }
        } catch (NumberFormatException _) {
            // The refusal below covers this too.
        }
        throw misfit(text, "is not a number, or its exponent is too large");
    }

    /// Returns the nearest float or double. It holds the number if it has all the given digits, as it has for 0.1.
    ///
    /// @param rounds whether a fraction may lose digits. A number that is written as an integer never may
    public static double floating(String text, boolean single, boolean rounds) {
        var given = parse(text).stripTrailingZeros();
        var type = single ? "a float" : "a double";
        // A float is parsed directly, because rounding twice can miss the nearest one.
        double stored = single ? given.floatValue() : given.doubleValue();
        if (given.signum() == 0) {
            return text.startsWith("-") ? -0.0 : 0.0;
        }
        if (stored == 0 || Double.isInfinite(stored)) {
            throw misfit(text, "is outside the range of " + type);
        }
        boolean roundable = !INTEGER.matcher(text).matches();
        if (rounds && roundable) {
            return stored;
        }
        var shortest = single ? Float.toString((float) stored) : Double.toString(stored);
        var digits = new MathContext(given.precision(), RoundingMode.HALF_EVEN);
        if (new BigDecimal(shortest).compareTo(given) == 0
                || new BigDecimal(Double.toString(stored)).compareTo(given) == 0
                || new BigDecimal(stored, digits).compareTo(given) == 0) {
            return stored;
        }
        throw new Misfit(brief(text) + " has too many digits for " + type + ", which holds " + shortest, roundable);
    }

    /// Returns the digits of a decimal with this precision and scale.
    public static BigInteger unscaled(BigDecimal number, int precision, int scale) {
        var value = number.stripTrailingZeros();
        if (value.signum() != 0
                && (value.scale() > scale || (long) value.precision() - value.scale() > precision - scale)) {
            throw new Misfit(
                    "the decimal allows " + (precision - scale) + " digits before the point and " + scale
                            + " after it, and cannot hold " + brief(number.toString()),
                    false);
        }
        return value.setScale(scale).unscaledValue();
    }

    /// Reads a decimal's digits in two's complement. The result is empty if it is too long to print.
    public static Optional<BigDecimal> decimal(byte[] unscaled, int scale) {
        if (unscaled.length > DIGITS_MAX || scale > DIGITS_MAX || scale < -DIGITS_MAX) {
            return Optional.empty();
        }
        var value = new BigDecimal(unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled), scale);
        return Optional.of(value).filter(_ -> value.precision() - Math.min(scale, 0) <= DIGITS_MAX);
    }

    /// Reads a precision or a scale that Kafka Connect has written into a schema. An invalid one counts as none.
    public static Optional<Integer> parameter(String text) {
        return text.length() > 5 || !INTEGER.matcher(text).matches()
                ? Optional.empty()
                : Optional.of(Integer.parseInt(text)).filter(value -> value >= -DIGITS_MAX && value <= DIGITS_MAX);
    }
}
