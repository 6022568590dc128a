package io.weirlog.cli.migrate;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The keys whose latest value only the copy has, in bounded memory. A pass covers a range of key hashes. It halves the
/// range when it holds too many keys, and leaves the rest to later passes.

final class SurplusKeys {
    private final long keysMax;
    private final MessageDigest digest;
    private final Map<Hash, Long> offsets = new HashMap<>();
    private long first;
    private long last = Long.MAX_VALUE;

    /// @param high is not negative
    private record Hash(long high, long low) {}

    SurplusKeys(long keysMax) {
        this.keysMax = keysMax;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    /// Ignores a record without a key, which compaction removes in both clusters.
    void put(byte @Nullable [] key, long offset) {
        if (key == null) {
            return;
        }
        var hash = hash(key);
        if (hash.high() >= first && hash.high() <= last) {
            offsets.put(hash, offset);
        }
        while (offsets.size() > keysMax && first < last) {
            last = first + (last - first) / 2;
            offsets.keySet().removeIf(one -> one.high() > last);
        }
    }

    void remove(byte @Nullable [] key) {
        if (key != null && !offsets.isEmpty()) {
            offsets.remove(hash(key));
        }
    }

    OptionalLong lastOffset() {
        return offsets.values().stream().mapToLong(Long::longValue).max();
    }

    /// Begins the next pass, or returns false if all hashes are covered.
    boolean nextPass() {
        if (last == Long.MAX_VALUE) {
            return false;
        }
        first = last + 1;
        last = Long.MAX_VALUE;
        offsets.clear();
        return true;
    }

    private Hash hash(byte[] key) {
        var bytes = ByteBuffer.wrap(digest.digest(key));
        return new Hash(bytes.getLong() >>> 1, bytes.getLong());
    }
}
