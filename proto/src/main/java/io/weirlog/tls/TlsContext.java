package io.weirlog.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.internal.tcnative.CertificateVerifier;
import io.netty.internal.tcnative.SSL;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/// Encrypts with BoringSSL where that loads and supports the current keys, and with the JDK otherwise. Both engines
/// use the same key manager and trust manager, so a reload creates no context. Thread-safe.
///
/// This class serves the node and the Java client. It is no API for programs.
public final class TlsContext extends SslContext {
    /// The system property that chooses the engine of new contexts: `auto` (the default), `boringssl` or `jdk`.
    public static final String ENGINE_PROPERTY = "weirlog.tls.engine";

    /// A resumed session skips the validation of certificates, and with it their replacement. The JDK cannot switch
    /// resumption off.
    private static final int SESSION_SECONDS_MAX = 1;

    /// BoringSSL accepts no handshake signatures by other curves, and Netty has no setting for that.
    private static final Set<Integer> NATIVE_CURVE_BITS = Set.of(256, 384);

    private static final int CAUSES_MAX = 16;

    private final TlsKeys keys;
    private final SslContext jdk;
    private final Optional<SslContext> boringSsl;
    private final boolean prefersNative;
    private final Optional<String> jdkSetting;
    private volatile boolean fellBack;

    /// @param builder a builder that has the managers of `keys`; its provider is replaced
    public TlsContext(TlsKeys keys, SslContextBuilder builder) throws SSLException {
        this.keys = keys;
        this.jdk = builder.sessionTimeout(SESSION_SECONDS_MAX)
                .sslProvider(SslProvider.JDK)
                .build();
        String engine = System.getProperty(ENGINE_PROPERTY, "auto");
        this.prefersNative = engine.equals("boringssl");
        this.jdkSetting = engine.equals("auto") ? JdkPolicy.customisation() : Optional.empty();
        this.boringSsl = switch (engine) {
            case "auto" -> jdkSetting.isPresent() ? Optional.empty() : boringSsl(builder);
            case "boringssl" -> boringSsl(builder);
            case "jdk" -> Optional.empty();
            default ->
                throw new SSLException(
                        ENGINE_PROPERTY + " is '" + engine + "', but must be 'auto', 'boringssl' or 'jdk'");
        };
    }

    private static Optional<SslContext> boringSsl(SslContextBuilder builder) {
        try {
            if (!CLibrary.IS_GLIBC || !OpenSsl.isAvailable()) {
                return Optional.empty();
            }
            SslContext context = builder.sslContextProvider(null)
                    .sslProvider(SslProvider.OPENSSL)
                    .build();
            ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
            return Optional.of(context);
        } catch (SSLException | LinkageError unusable) {
            // A program's other dependencies may choose versions of Netty and of the library that do not match.
            return Optional.empty();
        }
    }

    /// Returns the context for connections that get no second attempt if BoringSSL lacks the peer's type of key. That
    /// is the JDK's, unless the operator has chosen `boringssl`.
    public SslContext forAnyPeer() {
        return prefersNative ? this : jdk;
    }

    /// Returns the context that always uses the JDK.
    public SslContext jdk() {
        return jdk;
    }

    /// Describes the JDK setting that makes `auto` avoid BoringSSL, if there is one.
    public Optional<String> jdkSetting() {
        return jdkSetting;
    }

    /// Returns whether BoringSSL has failed in a handshake that the JDK may complete. No request was sent then.
    public static boolean needsJdk(@Nullable Throwable failure) {
        return TlsFailure.of(failure)
                        .filter(known -> known.kind() == TlsFailure.Kind.OTHER)
                        .isPresent()
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .anyMatch(cause -> cause instanceof SSLHandshakeException
                                && String.valueOf(cause.getMessage()).contains("OPENSSL_internal"));
    }

    /// Makes all later connections use the JDK, with the same versions of TLS and the same validation.
    public void fallBackToJdk() {
        fellBack = true;
    }

    /// Returns whether the next connection uses BoringSSL. The peer's key is unknown before the handshake, so the
    /// authorities' keys stand in for it.
    public boolean isNative() {
        TlsMaterial material = keys.current();
        return boringSsl.isPresent()
                && !fellBack
                && material.own().stream().allMatch(own -> hasNativeKey(own.certificate()))
                && material.authorities().stream().allMatch(TlsContext::hasNativeKey);
    }

    private static boolean hasNativeKey(X509Certificate certificate) {
        return certificate.getPublicKey() instanceof ECPublicKey key
                ? NATIVE_CURVE_BITS.contains(key.getParams().getOrder().bitLength())
                : certificate.getPublicKey().getAlgorithm().equals("RSA");
    }

    /// Adds the code from which BoringSSL chooses its alert. Without it the peer would get `internal_error`.
    static CertificateException withAlert(PeerRefusedException refusal) {
        int code = switch (refusal.why()) {
            case EXPIRED -> CertificateVerifier.X509_V_ERR_CERT_HAS_EXPIRED;
            case UNKNOWN_AUTHORITY -> CertificateVerifier.X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT;
            case NOT_YET_VALID, WRONG_HOST, NOT_ALLOWED, OTHER -> CertificateVerifier.X509_V_ERR_CERT_REJECTED;
        };
        return new OpenSslCertificateException(refusal.getMessage(), refusal, code);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator memory) {
        return newEngine(memory, null, -1);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator memory, @Nullable String peerHost, int peerPort) {
        if (!isNative()) {
            return jdk.newEngine(memory, peerHost, peerPort);
        }
        // Create the engine through a handler, because only then does it decrypt several TLS records per call.
        var engine = (ReferenceCountedOpenSslEngine)
                boringSsl.orElseThrow().newHandler(memory, peerHost, peerPort).engine();
        // Disable TLS 1.3 session tickets, which would last two days regardless of the session timeout.
        SSL.setOptions(engine.sslPointer(), SSL.SSL_OP_NO_TICKET);
        return engine;
    }

    @Override
    public boolean isClient() {
        return jdk.isClient();
    }

    @Override
    public List<String> cipherSuites() {
        return jdk.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty has no other type for it.
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return jdk.applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return jdk.sessionContext();
    }
}
