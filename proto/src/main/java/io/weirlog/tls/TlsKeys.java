package io.weirlog.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The certificates and key for TLS connections. After [#reload], new connections use the new files and open ones are
/// unaffected. Thread-safe.
public final class TlsKeys {
    private final TlsFiles files;
    private final OwnKeys own = new OwnKeys();
    private volatile TlsMaterial current;
    private volatile Authorities authorities;
    private TlsContent installed;
    private @Nullable TlsContent suspect;
    private boolean told;

    public sealed interface Reload {
        record Unchanged() implements Reload {}

        record Changed() implements Reload {}

        /// The changed files are unusable, so the previous certificates stay in use. Reported once per change.
        ///
        /// @param message names the file and says what to do
        record Failed(String message) implements Reload {}
    }

    private TlsKeys(TlsFiles files) throws TlsFileException {
        this.files = files;
        this.installed = TlsContent.read(files);
        TlsMaterial material = parse(installed);
        this.current = material;
        this.authorities = new Authorities(material.authorities(), files.authorities());
        this.own.install(material);
    }

    public static TlsKeys open(TlsFiles files) throws TlsFileException {
        return new TlsKeys(files);
    }

    private TlsMaterial parse(TlsContent content) throws TlsFileException {
        if (content.problem().isPresent()) {
            throw new TlsFileException(content.problem().get());
        }
        return TlsMaterial.of(files, content, Instant.now());
    }

    /// Reads the files, and installs their contents if they have changed.
    ///
    /// The files are not replaced atomically, so invalid contents count as a failure only if the next reload finds
    /// them unchanged.
    public synchronized Reload reload() {
        TlsContent content = TlsContent.read(files);
        if (content.equals(installed)) {
            suspect = null;
            return new Reload.Unchanged();
        }
        try {
            TlsMaterial material = parse(content);
            authorities = new Authorities(material.authorities(), files.authorities());
            own.install(material);
            current = material;
            installed = content;
            suspect = null;
            return new Reload.Changed();
        } catch (TlsFileException e) {
            if (suspect == null || !content.equals(suspect)) {
                suspect = content;
                told = false;
                return new Reload.Unchanged();
            }
            if (told) {
                return new Reload.Unchanged();
            }
            told = true;
            return new Reload.Failed(String.valueOf(e.getMessage()));
        }
    }

    /// Part of the released API, although Weirlog itself does not call it.
    public TlsFiles files() {
        return files;
    }

    public TlsMaterial current() {
        return current;
    }

    /// Returns a key manager that always presents the most recently loaded certificate.
    public X509ExtendedKeyManager keyManager() {
        return own;
    }

    /// Returns a trust manager that trusts only the most recently loaded authorities, and applies an extra check.
    ///
    /// @param objection returns a reason to refuse an otherwise valid certificate, or empty to accept it
    public X509ExtendedTrustManager trustManager(Function<X509Certificate, Optional<String>> objection) {
        return new PeerTrust(() -> authorities, objection);
    }

    /// Returns a trust manager that trusts only the most recently loaded authorities.
    public X509ExtendedTrustManager trustManager() {
        return trustManager(certificate -> Optional.empty());
    }
}
