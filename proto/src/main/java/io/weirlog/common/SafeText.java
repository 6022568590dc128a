package io.weirlog.common;

import java.util.function.IntFunction;

/// Makes the text of a client safe for a log or a terminal, where it could otherwise forge a line, move the cursor, or
/// reverse the text that follows it.
public final class SafeText {
    private static final int QUOTED_CHARS_MAX = 64;

    private SafeText() {}

    /// Returns whether a code point is a control, an invisible format character, a separator of lines or paragraphs, or
    /// half of a surrogate pair (the categories Cc, Cf, Zl, Zp and Cs of Unicode).
    public static boolean isUnsafe(int codePoint) {
        if (codePoint >= ' ' && codePoint <= '~') {
            return false;
        }
        int type = Character.getType(codePoint);
        return type == Character.CONTROL
                || type == Character.FORMAT
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR
                || type == Character.SURROGATE;
    }

    /// Returns the text with `?` in place of each unsafe character.
    public static String of(String text) {
        return replace(text, codePoint -> "?");
    }

    /// Quotes a refused value for an error message, shortened and as [#of] shows it. Messages reach logs, so the value
    /// must be neither a secret nor a record's content.
    public static String quoted(String value) {
        return "'" + of(value.length() <= QUOTED_CHARS_MAX ? value : value.substring(0, QUOTED_CHARS_MAX) + "…") + "'";
    }

    /// As [#of], but keeps line feeds and tabs.
    public static String ofLines(String text) {
        return replace(text, codePoint -> codePoint == '\n' || codePoint == '\t' ? Character.toString(codePoint) : "?");
    }

    /// Returns the same JSON with its unsafe characters escaped. Characters below U+0020 are kept: valid JSON already
    /// escapes them inside strings, so they can only be white space between values.
    public static String ofJson(String json) {
        return replace(json, codePoint -> codePoint < ' ' ? Character.toString(codePoint) : escaped(codePoint));
    }

    private static String escaped(int codePoint) {
        var escaped = new StringBuilder();
        for (char unit : Character.toChars(codePoint)) {
            escaped.append(String.format("\\u%04x", (int) unit));
        }
        return escaped.toString();
    }

    private static String replace(String text, IntFunction<String> replacement) {
        var safe = new StringBuilder(0);
        int copied = 0;
        for (int at = 0; at < text.length(); ) {
            int codePoint = text.codePointAt(at);
            int next = at + Character.charCount(codePoint);
            if (isUnsafe(codePoint)) {
                safe.append(text, copied, at).append(replacement.apply(codePoint));
                copied = next;
            }
            at = next;
        }
        return copied == 0 ? text : safe.append(text, copied, text.length()).toString();
    }
}
