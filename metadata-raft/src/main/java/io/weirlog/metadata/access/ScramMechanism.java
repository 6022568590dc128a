package io.weirlog.metadata.access;

/// The SCRAM variants, by which users prove that they know a password without sending it (RFC 5802, RFC 7677).
public enum ScramMechanism {
    SCRAM_SHA_256(32),
    SCRAM_SHA_512(64);

    private final int keyBytes;

    ScramMechanism(int keyBytes) {
        this.keyBytes = keyBytes;
    }

    /// The length of the mechanism's stored keys and server keys.
    public int keyBytes() {
        return keyBytes;
    }
}
