package io.weirlog.server.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ReaderInputStream;

/// Reads text as editors and shells save it: in UTF-8, or in UTF-16 with a byte order mark.
public final class TextFiles {
    /// The marks begin with 0xEF, 0xFE and 0xFF.
    private static final int MARK_START_MIN = 0xEF;

    private TextFiles() {}

    /// Returns the input without its mark, and converts UTF-16 to UTF-8. Other bytes pass unchanged. Reading invalid
    /// UTF-16 throws a [CharacterCodingException].
    public static InputStream utf8(InputStream input) throws IOException {
        var buffered = new BufferedInputStream(input);
        buffered.mark(1);
        int first = buffered.read();
        buffered.reset();
        // The search for a mark waits for four bytes, which would hold back a short first line of a pipe.
        if (first < MARK_START_MIN) {
            return buffered;
        }
        var marked = BOMInputStream.builder()
                .setInputStream(buffered)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
        if (!marked.hasBOM() || marked.hasBOM(ByteOrderMark.UTF_8)) {
            return marked;
        }
        var reader = new InputStreamReader(
                marked, Charset.forName(marked.getBOMCharsetName()).newDecoder());
        return ReaderInputStream.builder().setReader(reader).setCharset(UTF_8).get();
    }

    public static String text(byte[] file) throws IOException, MalformedInput {
        try {
            var bytes = utf8(new ByteArrayInputStream(file)).readAllBytes();
            MalformedInput.requireUtf8(bytes, "save it as UTF-8");
            return new String(bytes, UTF_8);
        } catch (CharacterCodingException _) {
            throw new MalformedInput("is not valid UTF-16", "save it as UTF-8");
        }
    }
}
