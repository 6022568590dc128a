package io.weirlog.server.text;

import com.google.common.base.CharMatcher;
import io.weirlog.server.config.Lookalikes;
import java.io.Reader;
import java.util.regex.Pattern;

/// Feeds a lenient parser, and refuses what that parser would change. Released commands took single quotes and bare
/// words, so scripts rely on them. But the parser also turns `None` or `NaN` into a string, and `[1,]` into `[1,null]`.
///
/// The parser gets one character at a time, so the last one that it took shows how its token was spelt.
final class LooseText extends Reader {
    private static final Pattern NOTHING = Pattern.compile("None|nil|undefined");
    private static final Pattern NUMBER =
            Pattern.compile("(?i)[+-]?(nan|inf|infinity|0x\\p{XDigit}+|(\\d+\\.?\\d*|\\.\\d+)(e[+-]?\\d+)?)");
    private static final Pattern OTHER_TOKEN = Pattern.compile("(?s)([\"'].*|true|false|null)?");
    private static final CharMatcher INVISIBLE = CharMatcher.forPredicate(Lookalikes::isInvisible);

    private final String text;
    private int taken;

    LooseText(String text) {
        this.text = text;
    }

    @Override
    public int read(char[] into, int offset, int length) {
        if (taken == text.length()) {
            return -1;
        }
        into[offset] = text.charAt(taken++);
        return 1;
    }

    /// @param nested whether the string will be stored with quotes, as a part of JSON
    void checkString(String string, boolean nested) throws MalformedInput {
        if (wasBare()
                && (NOTHING.matcher(string).matches()
                        || (nested && NUMBER.matcher(string).matches()))) {
            throw new MalformedInput("has the word " + string, "JSON needs null, a number, or text in double quotes")
                    .at(place(text.lastIndexOf(string, taken - string.length())));
        }
    }

    /// Refuses a string, number or literal that an invisible character beside it has turned into a bare word. Any other
    /// bare word keeps such characters, because they may be a part of its text.
    void checkEnds(String word) throws MalformedInput {
        var visible = wasBare() ? INVISIBLE.trimFrom(word) : word;
        if (visible.length() < word.length()
                && (OTHER_TOKEN.matcher(visible).matches()
                        || NUMBER.matcher(visible).matches())) {
            int at = INVISIBLE.matches(word.charAt(0)) ? 0 : word.length() - 1;
            throw JsonFlaws.lookalike(text, text.lastIndexOf(word, taken - word.length()) + at);
        }
    }

    private boolean wasBare() {
        char last = text.charAt(taken - 1);
        return last != '"' && last != '\'';
    }

    void checkNull() throws MalformedInput {
        var word = "null";
        if (!text.regionMatches(true, taken - 1 - word.length(), word, 0, word.length())) {
            throw new MalformedInput("has an empty element", "remove the comma, or write null").at(place(taken - 1));
        }
    }

    private MalformedInput.Place place(int index) {
        return MalformedInput.Place.after(text.substring(0, index));
    }

    @Override
    public void close() {}
}
