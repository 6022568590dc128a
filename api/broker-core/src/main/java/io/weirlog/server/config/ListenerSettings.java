package io.weirlog.server.config;

import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.server.config.ConfigResult.Setting;
import io.weirlog.server.config.ListenerConfig.Logins;
import io.weirlog.tls.TlsFiles;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Reads and validates the keys of one Kafka listener.
final class ListenerSettings {
    /// The ports for gRPC clients and for nodes take two of a broker's endpoints.
    private static final int LISTENERS_MAX = MetadataLimits.ENDPOINTS_PER_NODE_MAX - 2;

    private final Map<String, Setting> settings;
    private final String name;

    private ListenerSettings(Map<String, Setting> settings, String name) {
        this.settings = settings;
        this.name = name;
    }

    /// A node that is only a controller has no listeners, although it may share the brokers' file.
    private static Stream<ListenerSettings> all(Map<String, Setting> settings) {
        if (!NodeConfigLoader.value(settings, NodeKeys.ROLES).contains(Role.BROKER)) {
            return Stream.empty();
        }
        var named = settings.keySet().stream()
                .flatMap(key -> ListenerKeys.listenerIn(key).stream())
                .sorted();
        return Stream.concat(Stream.of(ListenerKeys.DEFAULT, ListenerKeys.EXTERNAL), named)
                .distinct()
                .map(name -> new ListenerSettings(settings, name));
    }

    private static List<ListenerSettings> open(Map<String, Setting> settings) {
        return all(settings).filter(one -> one.port().isPresent()).toList();
    }

    static List<ListenerConfig> of(Map<String, Setting> settings) {
        return open(settings).stream().map(ListenerSettings::config).toList();
    }

    /// Returns this key of each open listener.
    static <T> List<ConfigKey<T>> keys(Map<String, Setting> settings, ConfigKey<T> key) {
        return open(settings).stream()
                .map(one -> ListenerKeys.of(one.name, key))
                .toList();
    }

    static Map<ConfigKey<?>, Integer> ports(Map<String, Setting> settings) {
        var ports = new LinkedHashMap<ConfigKey<?>, Integer>();
        open(settings)
                .forEach(one -> ports.put(
                        ListenerKeys.of(one.name, ListenerKeys.PORT), one.port().orElseThrow()));
        return ports;
    }

    /// Returns the rules of the listeners that have their own, by endpoint.
    static Map<String, List<CertificateRule>> certificateRules(Map<String, Setting> settings) {
        var rules = new LinkedHashMap<String, List<CertificateRule>>();
        for (var one : open(settings)) {
            one.own(ListenerKeys.CERTIFICATE_RULES).ifPresent(own -> rules.put(ListenerKeys.endpoint(one.name), own));
        }
        return rules;
    }

    static List<String> withUnrestrictedAuthority(Map<String, Setting> settings) {
        var ofNode = NodeConfigLoader.optional(settings, SecurityKeys.TLS_CA);
        return open(settings).stream()
                .filter(ListenerSettings::logsInByCertificate)
                .filter(one -> !one.inherited(SecurityKeys.TLS_CA).equals(ofNode))
                .filter(one -> one.own(ListenerKeys.CERTIFICATE_RULES).isEmpty())
                .map(one -> ListenerKeys.endpoint(one.name))
                .toList();
    }

    static List<ConfigProblem> problems(Map<String, Setting> settings) {
        var problems = new ArrayList<ConfigProblem>();
        all(settings)
                .filter(one -> one.own(ListenerKeys.PORT).isEmpty())
                .forEach(one -> problems.add(one.problem(ListenerKeys.PORT, "is missing: give a port, or 'off'")));
        var open = open(settings);
        for (var listener : open) {
            listener.checkAddress(problems);
            listener.checkTls(problems);
            listener.checkLogins(problems);
        }
        if (open.size() > LISTENERS_MAX) {
            problems.add(open.getLast()
                    .problem(
                            ListenerKeys.PORT,
                            "a broker has at most " + LISTENERS_MAX + " Kafka listeners, not " + open.size()));
        }
        return problems;
    }

    private void checkAddress(List<ConfigProblem> problems) {
        if (ofNode(NodeKeys.KAFKA_PORT).isEmpty()) {
            problems.add(problem(ListenerKeys.PORT, "needs kafka.port too"));
        }
        if (name.equals(ListenerKeys.EXTERNAL) && advertisedHost().isEmpty()) {
            problems.add(problem(
                    ListenerKeys.PORT,
                    "needs kafka.external.advertised.host, where clients at this port reach the broker"));
        }
    }

    private void checkTls(List<ConfigProblem> problems) {
        if (tlsMode() == TlsMode.OFF) {
            ListenerKeys.TLS.stream()
                    .filter(key -> own(key).isPresent())
                    .forEach(
                            key -> problems.add(problem(key, "has no effect, because the listener's tls.mode is off")));
        } else if (hasOwnTls()) {
            Stream.of(SecurityKeys.TLS_CERTIFICATE, SecurityKeys.TLS_KEY)
                    .filter(key -> inherited(key).isEmpty())
                    .forEach(key ->
                            problems.add(problem(key, "is missing, but the listener uses TLS: give a PEM file")));
            if (asksForCertificates() && inherited(SecurityKeys.TLS_CA).isEmpty()) {
                problems.add(problem(SecurityKeys.TLS_CA, "is missing, but the listener asks for certificates"));
            }
        }
    }

    private void checkLogins(List<ConfigProblem> problems) {
        var mechanisms = own(ListenerKeys.MECHANISMS);
        var user = own(ListenerKeys.USER);
        if (mechanisms.isPresent() && user.isPresent()) {
            problems.add(problem(ListenerKeys.USER, "excludes mechanisms: a listener with a user has no logins"));
        }
        if (mechanisms.filter(List::isEmpty).isPresent() && !asksForCertificates()) {
            problems.add(
                    problem(ListenerKeys.MECHANISMS, "'none' needs TLS with tls.client.auth, or nobody could log in"));
        }
        if (own(ListenerKeys.CERTIFICATE_RULES).isPresent() && !logsInByCertificate()) {
            problems.add(problem(
                    ListenerKeys.CERTIFICATE_RULES,
                    "has no effect, because no certificate logs in here: see the listener's tls.client.auth,"
                            + " mechanisms and user"));
        }
        boolean kerberos = mechanisms.orElse(List.of()).contains(ListenerKeys.GSSAPI);
        for (var key : List.of(ListenerKeys.PRINCIPAL, ListenerKeys.KEYTAB)) {
            if (own(key).isPresent() != kerberos) {
                problems.add(problem(
                        key,
                        kerberos ? "is missing, but GSSAPI needs it" : "needs GSSAPI in the listener's mechanisms"));
            }
        }
    }

    private ListenerConfig config() {
        var address = new ListenerConfig.Address(
                own(ListenerKeys.HOST).orElseGet(() -> ofNode(NodeKeys.CLIENT_HOST)),
                port().orElseThrow(),
                advertisedHost(),
                own(ListenerKeys.ADVERTISED_PORT).map(OptionalInt::of).orElseGet(OptionalInt::empty));
        return new ListenerConfig(
                ListenerKeys.endpoint(name),
                address,
                tlsMode(),
                hasOwnTls() ? Optional.of(tls()) : Optional.empty(),
                logins());
    }

    private Optional<String> advertisedHost() {
        return own(ListenerKeys.ADVERTISED_HOST)
                .or(() -> own(ListenerKeys.HOST).filter(host -> !AdvertisedHosts.isWildcard(host)));
    }

    private NodeConfig.Tls tls() {
        var certificate = inherited(SecurityKeys.TLS_CERTIFICATE).orElseThrow();
        // A listener that asks for no certificate never uses its authorities.
        var authorities = inherited(SecurityKeys.TLS_CA).orElse(certificate);
        return new NodeConfig.Tls(
                tlsMode(),
                TlsFiles.of(certificate, inherited(SecurityKeys.TLS_KEY).orElseThrow(), authorities),
                inherited(SecurityKeys.TLS_CLIENT_AUTH).orElseThrow(),
                inherited(SecurityKeys.TLS_MIN_VERSION).orElseThrow(),
                List.of(),
                ofNode(SecurityKeys.TLS_RELOAD_INTERVAL));
    }

    private Logins logins() {
        var kerberos = own(ListenerKeys.PRINCIPAL)
                .map(principal -> new ListenerConfig.Kerberos(
                        principal,
                        own(ListenerKeys.KEYTAB).orElseThrow(),
                        own(ListenerKeys.RULES).orElse(List.of("DEFAULT"))));
        return own(ListenerKeys.USER)
                .<Logins>map(user -> new Logins.AsUser(user.replaceFirst("^User:(?=.)", "")))
                .or(() -> own(ListenerKeys.MECHANISMS).map(names -> new Logins.Required(names, kerberos)))
                .orElseGet(Logins.OfNode::new);
    }

    private OptionalInt port() {
        return own(ListenerKeys.PORT).orElseGet(OptionalInt::empty);
    }

    private TlsMode tlsMode() {
        return inherited(SecurityKeys.TLS_MODE).orElseThrow();
    }

    private boolean hasOwnTls() {
        return tlsMode() != TlsMode.OFF
                && (ofNode(SecurityKeys.TLS_MODE) == TlsMode.OFF
                        || ListenerKeys.TLS.stream().anyMatch(key -> own(key).isPresent()));
    }

    private boolean logsInByCertificate() {
        return asksForCertificates()
                && own(ListenerKeys.USER).isEmpty()
                && own(ListenerKeys.MECHANISMS).orElse(List.of()).isEmpty();
    }

    private boolean asksForCertificates() {
        return tlsMode() != TlsMode.OFF
                && inherited(SecurityKeys.TLS_CLIENT_AUTH).orElseThrow() != NodeConfig.ClientAuth.NONE;
    }

    private <T> Optional<T> own(ConfigKey<T> key) {
        return NodeConfigLoader.optional(settings, ListenerKeys.of(name, key));
    }

    private <T> Optional<T> inherited(ConfigKey<T> key) {
        return own(key).or(() -> NodeConfigLoader.optional(settings, key));
    }

    private <T> T ofNode(ConfigKey<T> key) {
        return NodeConfigLoader.value(settings, key);
    }

    private ConfigProblem problem(ConfigKey<?> key, String message) {
        return NodeConfigLoader.problem(settings, ListenerKeys.of(name, key), message);
    }
}
