package io.weirlog.metadata.access;

import java.security.MessageDigest;
import java.util.Arrays;

/// Secret bytes, which are never printed and are compared in constant time.
public final class SecretBytes {
    private final byte[] bytes;

    private SecretBytes(byte[] bytes) {
        this.bytes = bytes;
    }

    public static SecretBytes of(byte[] bytes) {
        return new SecretBytes(bytes.clone());
    }

    public byte[] toByteArray() {
        return bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    /// Compares in constant time, as [#equals] does.
    public boolean isEqualTo(byte[] that) {
        return MessageDigest.isEqual(bytes, that);
    }

    @Override
    public boolean equals(Object that) {
        return that instanceof SecretBytes other && isEqualTo(other.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "(" + bytes.length + " bytes)";
    }
}
