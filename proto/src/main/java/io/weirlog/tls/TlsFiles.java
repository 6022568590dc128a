package io.weirlog.tls;

import java.nio.file.Path;
import java.util.Optional;

/// The PEM files for one side of a TLS connection.
///
/// @param own the certificate and key that this side presents; only clients may omit them
/// @param authorities the certificates of the trusted authorities (CAs)
public record TlsFiles(Optional<Own> own, Path authorities) {
    /// @param certificate the leaf certificate, followed by any intermediate ones
    /// @param key its private key, not encrypted
    public record Own(Path certificate, Path key) {}

    public static TlsFiles of(Path certificate, Path key, Path authorities) {
        return new TlsFiles(Optional.of(new Own(certificate, key)), authorities);
    }

    public static TlsFiles trusting(Path authorities) {
        return new TlsFiles(Optional.empty(), authorities);
    }
}
