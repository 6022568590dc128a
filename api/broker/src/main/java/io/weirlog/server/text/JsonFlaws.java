package io.weirlog.server.text;

import io.weirlog.server.config.Lookalikes;
import io.weirlog.server.text.MalformedInput.Place;
import java.util.Optional;

/// Finds the usual causes of a syntax error, for which the parser has only a general message.
final class JsonFlaws {
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private JsonFlaws() {}

    /// Returns the first flaw outside of strings, up to the word at which the parser has stopped. Later text does not
    /// count, because a missing quote may have turned its strings inside out.
    static Optional<MalformedInput> upTo(String text, Place stop) {
        int end = endOfWord(text, stop);
        char quote = 0;
        for (int at = text.startsWith(BYTE_ORDER_MARK) ? 1 : 0; at < end; at++) {
            char one = text.charAt(at);
            if (quote != 0) {
                at += one == '\\' ? 1 : 0;
                quote = one == quote ? 0 : quote;
            } else if (one == '"' || one == '\'') {
                quote = one;
            } else {
                var flaw = flaw(text, at);
                if (flaw.isPresent()) {
                    return flaw;
                }
            }
        }
        return Optional.empty();
    }

    private static int endOfWord(String text, Place place) {
        int at = 0;
        for (int line = 1; line < place.line(); line++) {
            at = text.indexOf('\n', at) + 1;
        }
        at = Math.max(0, at + place.column() - 1);
        while (at < text.length() && isOfWord(text.charAt(at))) {
            at++;
        }
        return Math.min(text.length(), at + 1);
    }

    private static boolean isOfWord(char one) {
        return Character.isLetterOrDigit(one) || "+-.".indexOf(one) >= 0;
    }

    private static Optional<MalformedInput> flaw(String text, int at) {
        char one = text.charAt(at);
        if (Lookalikes.contains(one)) {
            return Optional.of(lookalike(text, at));
        }
        if (one == '#' || text.startsWith("//", at) || text.startsWith("/*", at)) {
            return Optional.of(fault(text, at, "has a comment", "remove it, because JSON has no comments"));
        }
        return one == ',' && closesObject(text, at + 1)
                ? Optional.of(fault(text, at, "has a comma after the last field", "remove it"))
                : Optional.empty();
    }

    private static boolean closesObject(String text, int from) {
        int at = from;
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return text.startsWith("}", at);
    }

    static MalformedInput lookalike(String text, int at) {
        char one = text.charAt(at);
        return fault(text, at, "has " + Lookalikes.name(one), Lookalikes.remedy(one));
    }

    private static MalformedInput fault(String text, int at, String problem, String advice) {
        return new MalformedInput(problem, advice).at(Place.after(text.substring(0, at)));
    }
}
