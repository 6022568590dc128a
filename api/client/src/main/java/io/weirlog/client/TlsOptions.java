package io.weirlog.client;

import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsVersion;
import java.nio.file.Path;
import java.util.Objects;

/// A client's TLS options. The PEM files are checked for each new connection, so a renewed certificate needs no new
/// client. The options are immutable: each method returns a new instance.
public final class TlsOptions {
    private final TlsFiles files;
    private final TlsVersion versionMin;

    private TlsOptions(TlsFiles files, TlsVersion versionMin) {
        this.files = files;
        this.versionMin = versionMin;
    }

    /// Returns options that trust broker certificates signed by these authorities. A certificate must also match the
    /// host name or address that the client connects to.
    public static TlsOptions trusting(Path authorities) {
        return new TlsOptions(
                TlsFiles.trusting(Objects.requireNonNull(authorities, "authorities")), TlsVersion.TLS_1_3);
    }

    /// Presents this client certificate to brokers that request one.
    ///
    /// @param key its private key (PKCS #8, PKCS #1 or SEC 1; not encrypted)
    public TlsOptions withCertificate(Path certificate, Path key) {
        return new TlsOptions(
                TlsFiles.of(
                        Objects.requireNonNull(certificate, "certificate"),
                        Objects.requireNonNull(key, "key"),
                        files.authorities()),
                versionMin);
    }

    /// Also accepts TLS 1.2. By default, only TLS 1.3 is accepted.
    public TlsOptions allowingTls12() {
        return new TlsOptions(files, TlsVersion.TLS_1_2);
    }

    TlsFiles files() {
        return files;
    }

    TlsVersion versionMin() {
        return versionMin;
    }
}
