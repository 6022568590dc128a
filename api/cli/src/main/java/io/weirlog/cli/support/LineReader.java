package io.weirlog.cli.support;

import io.weirlog.server.config.Units;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/// Splits a stream at line feeds, which it drops. Carriage returns and binary data are kept. The exception is CSV whose
/// first line ends in a lone carriage return: there, every carriage return ends a line.
public final class LineReader {
    public static final String TO_LINE_FEEDS =
            "lines must end in LF or CRLF; if they end in CR, convert them with tr '\\r' '\\n'";

    private static final int BUFFER_BYTES_AT_FIRST = 64 * 1024;

    private final InputStream input;
    private final int lineBytesMax;
    private final boolean quotes;
    private byte[] buffer = new byte[BUFFER_BYTES_AT_FIRST];
    private int lineStart;
    private int limit;
    private long lines;
    private long bytesBeforeBuffer;
    private char separator = ',';
    private boolean quoted;
    private boolean returnsEndLines;
    /// Whether a quote at this position would open or continue a quoted field. Elsewhere a quote is an ordinary
    /// character.
    private boolean mayQuote = true;

    /// @param lineBytesMax the maximum line length, which bounds memory use
    public LineReader(InputStream input, int lineBytesMax) {
        this(input, lineBytesMax, false);
    }

    /// @param quotes whether a line feed inside double quotes is part of the line, as in CSV
    public LineReader(InputStream input, int lineBytesMax, boolean quotes) {
        this.input = input;
        this.lineBytesMax = lineBytesMax;
        this.quotes = quotes;
    }

    /// Sets the field separator for the following lines.
    public void separatedBy(char separator) {
        this.separator = separator;
    }

    /// Returns the stream position at which the next line begins.
    public long bytes() {
        return bytesBeforeBuffer + lineStart;
    }

    /// Returns a copy of the next line, or empty at the end of the stream.
    public Optional<byte[]> next() throws IOException {
        int searched = lineStart;
        while (true) {
            for (int i = searched; i < limit; i++) {
                if (quotes) {
                    if (lines == 0 && !quoted && i > lineStart && buffer[i - 1] == '\r' && buffer[i] != '\n') {
                        returnsEndLines = true;
                        mayQuote = true;
                        return Optional.of(take(i - 1, i));
                    }
                    look(buffer[i]);
                }
                if (isLineEnd(buffer[i]) && !quoted) {
                    return Optional.of(take(i, i + 1));
                }
            }
            searched = limit;
            if (limit - lineStart > lineBytesMax) {
                throw tooLong();
            }
            if (limit == buffer.length) {
                makeRoom();
                searched = limit;
            }
            int count = fill();
            if (count < 0) {
                return lineStart == limit ? Optional.empty() : Optional.of(take(limit, limit));
            }
            limit += count;
        }
    }

    private int fill() throws IOException {
        try {
            return input.read(buffer, limit, buffer.length - limit);
        } catch (CharacterCodingException e) {
            throw new IOException("line " + (lines + 1) + " or a later one is not valid UTF-16", e);
        }
    }

    private boolean isLineEnd(byte one) {
        return one == '\n' || (returnsEndLines && one == '\r');
    }

    private void look(byte one) {
        boolean quote = one == '"';
        if (quoted) {
            quoted = !quote;
            mayQuote = quote;
        } else {
            quoted = quote && mayQuote;
            mayQuote = one == separator || isLineEnd(one);
        }
    }

    private byte[] take(int lineEnd, int nextLineStart) throws IOException {
        if (lineEnd - lineStart > lineBytesMax) {
            throw tooLong();
        }
        var line = Arrays.copyOfRange(buffer, lineStart, lineEnd);
        lineStart = nextLineStart;
        lines++;
        return line;
    }

    /// Moves the partial line to the front of the buffer, and doubles the buffer if the line fills more than half.
    private void makeRoom() {
        int begun = limit - lineStart;
        var roomier = begun > buffer.length / 2 ? new byte[buffer.length * 2] : buffer;
        System.arraycopy(buffer, lineStart, roomier, 0, begun);
        bytesBeforeBuffer += lineStart;
        buffer = roomier;
        lineStart = 0;
        limit = begun;
    }

    private IOException tooLong() {
        boolean hasReturn =
                !quotes && IntStream.range(lineStart, lineStart + lineBytesMax).anyMatch(at -> buffer[at] == '\r');
        return new IOException("line " + (lines + 1) + " is longer than " + Units.showSize(lineBytesMax)
                + (hasReturn ? ": " + TO_LINE_FEEDS : ""));
    }
}
