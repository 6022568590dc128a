package io.weirlog.server.input;

import com.google.common.base.Utf8;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A fault in a text, with its place. The caller supplies the subject of the sentence: a line, or a request's body.
public final class MalformedInput extends Exception {
    private static final long serialVersionUID = 1;

    private final String problem;
    private final String advice;
    private final transient @Nullable Place place;

    /// Lines and columns count from 1, and columns count characters.
    public record Place(int line, int column) {
        /// @param offset in bytes of UTF-8
        public static Place of(byte[] text, int offset) {
            return after(new String(text, 0, offset, StandardCharsets.UTF_8));
        }

        public static Place after(String before) {
            long breaks = before.chars().filter(one -> one == '\n').count();
            return new Place((int) breaks + 1, before.length() - before.lastIndexOf('\n'));
        }
    }

    /// @param problem a predicate, such as "has no value"
    /// @param advice a cause or a remedy; may be empty
    public MalformedInput(String problem, String advice) {
        this(problem, advice, null);
    }

    private MalformedInput(String problem, String advice, @Nullable Place place) {
        super(problem, null, false, false);
        this.problem = problem;
        this.advice = advice;
        this.place = place;
    }

    public static void requireUtf8(byte[] text, String advice) throws MalformedInput {
        if (!Utf8.isWellFormed(text)) {
            var bytes = ByteBuffer.wrap(text);
            var _ = StandardCharsets.UTF_8.newDecoder().decode(bytes, CharBuffer.allocate(text.length), true);
            throw new MalformedInput("has invalid UTF-8", advice).at(Place.of(text, bytes.position()));
        }
    }

    public MalformedInput at(Place where) {
        return new MalformedInput(problem, advice, where);
    }

    /// Returns the fault's line in its text, or 1 if it has no place.
    public int line() {
        return place == null ? 1 : place.line;
    }

    public String problem() {
        return problem;
    }

    /// Describes the fault in a part of a file.
    ///
    /// @param firstLine the line of the file in which that part begins
    public String inLine(long firstLine) {
        return place == null
                ? sentence("line " + firstLine, "")
                : sentence("line " + (firstLine + place.line - 1), " at column " + place.column);
    }

    /// Describes the fault in a whole text, such as "the body".
    public String in(String subject) {
        return sentence(subject, place == null ? "" : " at line " + place.line + ", column " + place.column);
    }

    private String sentence(String subject, String where) {
        return subject + " " + problem + where + (advice.isEmpty() ? "" : ": " + advice);
    }
}
