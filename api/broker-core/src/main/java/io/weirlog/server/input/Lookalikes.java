package io.weirlog.server.input;

import com.google.common.base.Ascii;
import io.weirlog.common.SafeText;
import java.util.Objects;

/// Names the characters that web pages and word processors put in place of spaces and quotes. Parsers take them for
/// letters, and report an error that the user cannot see in an editor.
public final class Lookalikes {
    private static final String QUOTES = "\u2018\u2019\u201a\u201c\u201d\u201e";

    private Lookalikes() {}

    public static boolean isInvisible(char one) {
        return " \t\n\r".indexOf(one) < 0
                && !Character.isSurrogate(one)
                && (Character.isSpaceChar(one) || SafeText.isUnsafe(one));
    }

    public static boolean contains(char one) {
        return isInvisible(one) || QUOTES.indexOf(one) >= 0;
    }

    /// Returns a phrase such as "the character U+00A0 (no-break space)".
    public static String name(char one) {
        var name = Objects.requireNonNullElse(Character.getName(one), "unassigned");
        return "the character U+%04X (%s)".formatted((int) one, Ascii.toLowerCase(name));
    }

    public static String remedy(char one) {
        return isInvisible(one) ? "replace it by a plain space, or remove it" : "replace it by a straight quote";
    }
}
