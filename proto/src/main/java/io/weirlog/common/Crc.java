package io.weirlog.common;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/// Computes the CRC32C of stored formats.
public final class Crc {
    private Crc() {}

    /// Covers the remaining bytes of all parts, and leaves their positions unchanged.
    public static int of(ByteBuffer... parts) {
        var crc = new CRC32C();
        for (var part : parts) {
            crc.update(part.duplicate());
        }
        return (int) crc.getValue();
    }

    public static int of(byte[] bytes, int from, int to) {
        return of(ByteBuffer.wrap(bytes, from, to - from));
    }

    /// Returns eight lower-case digits, for text files.
    public static String hex(byte[] bytes) {
        return HexFormat.of().toHexDigits(of(bytes, 0, bytes.length));
    }
}
