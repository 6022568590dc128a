package io.weirlog.cli.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Converts an input to UTF-8 if it begins with the byte order mark of UTF-16, as files of PowerShell's `>` and of
/// spreadsheets do. Any other input passes unchanged. A read waits for no more input than it needs.
final class Utf16Input extends InputStream {
    private final InputStream input;
    private final ByteBuffer raw = ByteBuffer.allocate(64 * 1024).flip();
    private ByteBuffer ready = ByteBuffer.allocate(0);
    private @Nullable CharsetDecoder decoder;
    private boolean begun;
    private boolean ended;
    private boolean damaged;
    private long line = 1;

    Utf16Input(InputStream input) {
        this.input = input;
    }

    static boolean isMarked(byte[] start) {
        return start.length >= 2 && isMarkByte(start[0]) && isMarkByte(start[1]) && start[0] != start[1];
    }

    private static boolean isMarkByte(byte one) {
        return one == (byte) 0xFE || one == (byte) 0xFF;
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (!ready.hasRemaining()) {
            if (damaged) {
                throw new IOException("line " + line + " is not valid UTF-16: it has half of a character");
            }
            if (ended) {
                return -1;
            }
            refill();
        }
        int count = Math.min(length, ready.remaining());
        ready.get(into, offset, count);
        return count;
    }

    private void refill() throws IOException {
        raw.compact();
        int count = input.read(raw.array(), raw.position(), raw.remaining());
        ended = count < 0;
        raw.position(raw.position() + Math.max(0, count)).flip();
        if (!begun) {
            if (!ended && raw.remaining() == 1 && isMarkByte(raw.get(0))) {
                return;
            }
            begun = true;
            decoder = isMarked(raw.array()) ? StandardCharsets.UTF_16.newDecoder() : null;
        }
        ready = decoder == null ? raw : converted(decoder);
    }

    private ByteBuffer converted(CharsetDecoder utf16) {
        var text = CharBuffer.allocate(raw.remaining());
        damaged = utf16.decode(raw, text, ended).isError();
        line += text.flip().chars().filter(one -> one == '\n').count();
        return StandardCharsets.UTF_8.encode(text);
    }
}
