package io.weirlog.common;

/// Sanitizes untrusted text for display.
public final class Printable {
    private Printable() {}

    /// Replaces control characters and unpaired surrogates with `?`. Neither may reach a terminal, a log or an encoder.
    public static String text(String text) {
        var safe = new StringBuilder(text.length());
        text.codePoints().forEach(character -> safe.appendCodePoint(isSafe(character) ? character : '?'));
        return safe.toString();
    }

    private static boolean isSafe(int character) {
        return !Character.isISOControl(character) && Character.getType(character) != Character.SURROGATE;
    }
}
