package io.weirlog.mirror.copy;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The keys whose latest value only the copy has, in bounded memory. Once they are too many, all changes go to
/// temporary files that are partitioned by the key's hash, and each file is replayed alone.
final class SurplusKeys implements Closeable {
    private static final int FILE_BITS = 5;
    private static final int FILES = 1 << FILE_BITS;
    private static final int CHANGE_BYTES = 3 * Long.BYTES;
    private static final int BUFFER_BYTES = 1_024 * CHANGE_BYTES;
    private static final long REMOVED = -1;

    private final long keysMax;
    /// The low bits of the hash that all keys here share.
    private final int sharedBits;

    private final MessageDigest digest;
    private final Map<Hash, Long> offsets = new HashMap<>();
    private final List<Spill> spills = new ArrayList<>();

    private record Hash(long high, long low) {}

    private record Spill(FileChannel file, ByteBuffer buffer) {
        void add(Hash hash, long offset) throws IOException {
            if (!buffer.putLong(hash.high()).putLong(hash.low()).putLong(offset).hasRemaining()) {
                flush();
            }
        }

        void flush() throws IOException {
            buffer.flip();
            while (buffer.hasRemaining()) {
                file.write(buffer);
            }
            buffer.clear();
        }

        void replay(SurplusKeys into) throws IOException {
            flush();
            for (long position = 0, size = file.size(); position < size; ) {
                int read = file.read(buffer, position);
                if (read < 0) {
                    throw new EOFException("a temporary file was truncated");
                }
                position += read;
                buffer.flip();
                while (buffer.remaining() >= CHANGE_BYTES) {
                    into.change(new Hash(buffer.getLong(), buffer.getLong()), buffer.getLong());
                }
                buffer.compact();
            }
        }
    }

    SurplusKeys(long keysMax) {
        this(keysMax, 0);
    }

    private SurplusKeys(long keysMax, int sharedBits) {
        this.keysMax = keysMax;
        this.sharedBits = sharedBits;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    /// Ignores a record without a key, which compaction removes in both clusters.
    void put(byte @Nullable [] key, long offset) throws IOException {
        if (key != null) {
            change(hash(key), offset);
        }
    }

    void remove(byte @Nullable [] key) throws IOException {
        if (key != null && !(offsets.isEmpty() && spills.isEmpty())) {
            change(hash(key), REMOVED);
        }
    }

    private void change(Hash hash, long offset) throws IOException {
        if (!spills.isEmpty()) {
            spills.get((int) (hash.high() >>> sharedBits) & (FILES - 1)).add(hash, offset);
        } else if (offset == REMOVED) {
            offsets.remove(hash);
        } else {
            offsets.put(hash, offset);
            if (offsets.size() > keysMax) {
                spill();
            }
        }
    }

    private void spill() throws IOException {
        while (spills.size() < FILES) {
            // Unix unlinks such a file at once, so a killed run leaves none behind.
            var file = FileChannel.open(
                    Files.createTempFile("weirlog-keys", ""),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            spills.add(new Spill(file, ByteBuffer.allocate(BUFFER_BYTES)));
        }
        for (var entry : offsets.entrySet()) {
            change(entry.getKey(), entry.getValue());
        }
        offsets.clear();
    }

    OptionalLong lastOffset() throws IOException {
        long last = offsets.values().stream().mapToLong(Long::longValue).max().orElse(REMOVED);
        for (var spill : spills) {
            try (var part = new SurplusKeys(keysMax, sharedBits + FILE_BITS)) {
                spill.replay(part);
                last = Math.max(last, part.lastOffset().orElse(REMOVED));
            }
        }
        return last == REMOVED ? OptionalLong.empty() : OptionalLong.of(last);
    }

    private Hash hash(byte[] key) {
        var bytes = ByteBuffer.wrap(digest.digest(key));
        return new Hash(bytes.getLong(), bytes.getLong());
    }

    @Override
    public void close() throws IOException {
        for (var spill : spills) {
            spill.file().close();
        }
    }
}
