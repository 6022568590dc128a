package io.weirlog.server.config;

import io.weirlog.common.Spelling;
import io.weirlog.server.ListenerNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The keys `kafka.listeners.NAME.KEY`. The listeners `default` and `external` have their ports and advertised
/// addresses in `kafka.KEY` and `kafka.external.KEY`.
public final class ListenerKeys {
    static final String PREFIX = "kafka.listeners.";
    static final String DEFAULT = "default";
    static final String EXTERNAL = "external";
    static final String GSSAPI = "GSSAPI";

    private static final List<String> SERVED =
            List.of("SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "PLAIN", GSSAPI);
    /// A name has neither '.' nor '_', so that an environment variable can spell it.
    private static final Pattern NAMED = Pattern.compile(Pattern.quote(PREFIX) + "([a-z][a-z0-9]{0,25})\\.(.+)");

    static final ConfigKey<OptionalInt> PORT = key("port", ConfigTypes.portOrOff(), "The listener's port.");
    static final ConfigKey<String> HOST = key("host", ConfigTypes.host(), "The address that it is bound to.");
    static final ConfigKey<String> ADVERTISED_HOST =
            key("advertised.host", ConfigTypes.host(), "The host advertised to its clients.");
    static final ConfigKey<Integer> ADVERTISED_PORT =
            key("advertised.port", NodeKeys.KAFKA_ADVERTISED_PORT.type(), "The port advertised to its clients.");
    static final ConfigKey<TlsMode> TLS_MODE = key(
            "tls.mode",
            ConfigTypes.oneOf(new TlsMode[] {TlsMode.OFF, TlsMode.ON}, "'off' or 'on'"),
            "Whether the listener uses TLS.");
    static final ConfigKey<String> USER = key("user", ConfigTypes.text(), "The user that its clients act as.");
    static final ConfigKey<List<String>> MECHANISMS = key(
            "mechanisms",
            new ConfigType<>("'none', or a list of " + String.join(", ", SERVED), ListenerKeys::mechanisms),
            "The SASL mechanisms by which its clients must log in.");
    static final ConfigKey<String> PRINCIPAL = key(
            "kerberos.principal",
            new ConfigType<>(
                    "a principal, as SERVICE/HOST@REALM",
                    text -> ConfigTypes.matching(Pattern.compile("[^/@]+/[^/@]+@[^/@:]+"), text)),
            "The broker's Kerberos principal.");
    static final ConfigKey<Path> KEYTAB = key("kerberos.keytab", ConfigTypes.file(), "The keys of that principal.");
    static final ConfigKey<List<String>> RULES = key(
            "kerberos.rules",
            new ConfigType<>(
                    "a list of DEFAULT and RULE:...", text -> List.of(text.split("\\s*,\\s*(?=RULE:|DEFAULT)", -1))),
            "The rules that map principals to users.");

    static final ConfigKey<List<CertificateRule>> CERTIFICATE_RULES =
            key("certificate.rules", ConfigTypes.certificateRules(), "The rules that map certificates to users.");

    /// The node's keys that a listener can override.
    static final List<ConfigKey<?>> TLS = List.of(
            SecurityKeys.TLS_CERTIFICATE,
            SecurityKeys.TLS_KEY,
            SecurityKeys.TLS_CA,
            SecurityKeys.TLS_CLIENT_AUTH,
            SecurityKeys.TLS_MIN_VERSION);

    private static final List<ConfigKey<?>> ALL = Stream.<ConfigKey<?>>concat(
                    TLS.stream(),
                    Stream.of(
                            PORT,
                            HOST,
                            ADVERTISED_HOST,
                            ADVERTISED_PORT,
                            TLS_MODE,
                            USER,
                            MECHANISMS,
                            PRINCIPAL,
                            KEYTAB,
                            RULES,
                            CERTIFICATE_RULES))
            .toList();

    private ListenerKeys() {}

    private static <T> ConfigKey<T> key(String name, ConfigType<T> type, String doc) {
        return new ConfigKey<>(name, type, Optional.empty(), doc);
    }

    private static List<String> mechanisms(String text) {
        var names = text.equals("none") ? List.<String>of() : ConfigTypes.items(text.toUpperCase(Locale.ROOT));
        if (!SERVED.containsAll(names)) {
            throw new IllegalArgumentException("no such mechanism");
        }
        return names;
    }

    static <T> ConfigKey<T> of(String listener, ConfigKey<T> key) {
        return key(fullName(listener, key.name()), key.type(), key.doc());
    }

    static String fullName(String listener, String key) {
        var declared = "kafka." + (listener.equals(DEFAULT) ? "" : listener + ".") + key;
        boolean isBuiltIn = listener.equals(DEFAULT) || listener.equals(EXTERNAL);
        return isBuiltIn && KeyRules.DECLARED.containsKey(declared) ? declared : PREFIX + listener + "." + key;
    }

    static String endpoint(String listener) {
        return listener.equals(DEFAULT) ? ListenerNames.KAFKA : ListenerNames.KAFKA + "-" + listener;
    }

    /// Returns the full name of a key, such as `port`, for any endpoint in a broker's registration.
    public static String ofEndpoint(String endpoint, String key) {
        return endpoint.startsWith(ListenerNames.KAFKA + "-")
                ? fullName(endpoint.substring(ListenerNames.KAFKA.length() + 1), key)
                : endpoint.equals(ListenerNames.KAFKA) ? fullName(DEFAULT, key) : endpoint + "." + key;
    }

    static Optional<String> listenerIn(String name) {
        var parts = NAMED.matcher(name);
        return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
    }

    private static Stream<ConfigKey<?>> siblings(String name) {
        return listenerIn(name).stream().flatMap(listener -> ALL.stream().map(key -> of(listener, key)));
    }

    static Optional<ConfigKey<?>> find(String name) {
        return siblings(name).filter(key -> key.name().equals(name)).findFirst();
    }

    static boolean isHidden(String name) {
        var parts = NAMED.matcher(name);
        return parts.matches() && parts.group(2).matches("tls\\.key|user|certificate\\.rules|kerberos\\..*");
    }

    static String unknown(String name) {
        var parts = NAMED.matcher(name);
        var meant = parts.matches() ? fullName(parts.group(1), parts.group(2)) : name;
        if (!meant.equals(name)) {
            return "there is no such key: use " + meant;
        }
        return Spelling.nearest(name, siblings(name).map(ConfigKey::name).toList())
                .map(nearest -> "there is no such key; did you mean " + nearest + "?")
                .orElse("there is no such key: write " + PREFIX + "NAME.KEY, with a NAME of up to 26 lower-case"
                        + " letters and digits, and a KEY such as port or mechanisms");
    }
}
