package io.weirlog.tls;

import java.security.Security;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds settings of the JDK's TLS that BoringSSL would ignore.
final class JdkPolicy {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms";

    /// Algorithms that BoringSSL never negotiates here, because it serves only TLS 1.3 and connects only to nodes. The
    /// JDK's default list of disabled ones is no baseline: it varies by release, and operators may edit it.
    private static final Pattern NEVER_NEGOTIATED = Pattern.compile(
            "|SSLv[23]|TLSv1|TLSv1\\.1|DTLS.*|RC4|DES|3DES_EDE_CBC|anon|NULL|MD5withRSA|ECDH|TLS_RSA_.*"
                    + "|(DH|DiffieHellman|DSA)( .*)?|EC keySize < 224|\\w+_sha1 usage HandshakeSignature",
            Pattern.CASE_INSENSITIVE);

    private JdkPolicy() {}

    /// Describes one such setting, or returns empty if there is none.
    static Optional<String> customisation() {
        return disabledAlgorithm().or(JdkPolicy::systemProperty).or(JdkPolicy::provider);
    }

    private static Optional<String> disabledAlgorithm() {
        String entries = Objects.requireNonNullElse(Security.getProperty(DISABLED), "");
        return Arrays.stream(entries.split(","))
                .map(String::strip)
                .filter(entry -> !NEVER_NEGOTIATED.matcher(entry).matches())
                .findFirst()
                .map(entry -> DISABLED + " has '" + entry + "'");
    }

    private static Optional<String> systemProperty() {
        return System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("jdk.tls."))
                .findFirst()
                .map(name -> name + " is set");
    }

    /// Describes a security provider that overrides the JDK's own by preceding them, as for FIPS.
    private static Optional<String> provider() {
        return Arrays.stream(Security.getProviders())
                .takeWhile(provider -> !provider.getName().equals("SunJCE"))
                .filter(provider -> !provider.getName().matches("SUN|SunRsaSign|SunEC|SunJSSE"))
                .findFirst()
                .map(provider -> "the security provider " + provider.getName() + " is installed");
    }
}
