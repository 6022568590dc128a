package io.weirlog.cli.support;

import io.weirlog.server.input.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a password or token from the first line of a file or stream. Whitespace is kept, but the line terminator and a
/// byte order mark are removed.
public final class SecretLine {
    private static final int BYTES_MAX = 16 * 1024;

    private SecretLine() {}

    /// @param what the secret's name, for error messages
    public static char[] read(Path file, String what) throws IOException {
        try (var input = Files.newInputStream(file)) {
            return read(input, what);
        }
    }

    /// @param what the secret's name, for error messages
    public static char[] read(InputStream input, String what) throws IOException {
        byte[] line = new LineReader(TextFiles.utf8(input), BYTES_MAX).next().orElse(new byte[0]);
        int end = line.length > 0 && line[line.length - 1] == '\r' ? line.length - 1 : line.length;
        if (end == 0) {
            throw new IOException(what + " is empty: only the first line is read");
        }
        try {
            var decoded = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(line, 0, end));
            var secret = new char[decoded.remaining()];
            decoded.get(secret);
            return secret;
        } catch (CharacterCodingException e) {
            throw new IOException(what + " is not UTF-8", e);
        }
    }
}
