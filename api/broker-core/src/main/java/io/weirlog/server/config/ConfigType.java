package io.weirlog.server.config;

/// The parser and the valid range of a configuration value.
///
/// @param range describes the allowed values, such as `a port from 0 to 65535`
public record ConfigType<T>(String range, Parser<T> parser) {
    /// The result of parsing a value.
    public sealed interface Parsed<T> {
        record Ok<T>(T value) implements Parsed<T> {}

        /// @param message says what was expected
        record Bad<T>(String message) implements Parsed<T> {}
    }

    /// Throws [IllegalArgumentException] for a text that it does not understand or that is out of range.
    @FunctionalInterface
    public interface Parser<T> {
        T parse(String text);
    }

    public Parsed<T> parse(String text) {
        try {
            return new Parsed.Ok<>(parser.parse(text.strip()));
        } catch (IllegalArgumentException malformed) {
            // A URL may contain a password.
            return new Parsed.Bad<>("'" + text.replaceFirst("://.*@", "://***@") + "' is not " + range);
        }
    }
}
