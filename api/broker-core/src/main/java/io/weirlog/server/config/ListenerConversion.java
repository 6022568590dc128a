package io.weirlog.server.config;

import io.weirlog.server.config.PortConversion.Listener;
import io.weirlog.server.config.PortConversion.Proof;
import io.weirlog.server.config.PortConversion.Purpose;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Converts the client listeners of a `server.properties`. The first becomes the one at `kafka.port`.
final class ListenerConversion {
    /// Kafka's name for clients without a login.
    static final String ANONYMOUS = "ANONYMOUS";

    private static final Pattern ADDRESS = Pattern.compile("([\\w-]+)://\\[?([^\\[\\]]*)]?:(\\d+)");

    /// Without this handler, Kafka checks no signature. Older versions have it in a package of its own.
    private static final Pattern TOKEN_VALIDATOR =
            Pattern.compile(Pattern.quote("org.apache.kafka.common.security.oauthbearer.")
                    + "(secured\\.)?OAuthBearerValidatorCallbackHandler");

    private final ServerProperties source;
    private final Map<String, String> settings;
    private final List<String> differences;
    private final Address bound;
    private final String name;

    private record Address(String listener, String host, String port) {}

    private ListenerConversion(
            ServerProperties source,
            Map<String, String> settings,
            List<String> differences,
            Address bound,
            String name) {
        this.source = source;
        this.settings = settings;
        this.differences = differences;
        this.bound = bound;
        this.name = name;
    }

    /// Returns all listeners of the broker, including those for controllers.
    ///
    /// @param differences receives the reasons why a converted listener would admit other clients
    static List<Listener> convert(ServerProperties source, Map<String, String> settings, List<String> differences) {
        var controllers = source.useList("controller.listener.names");
        var ofBrokers = source.peek("inter.broker.listener.name")
                .or(() -> source.peek("security.inter.broker.protocol"))
                .orElse("PLAINTEXT");
        var addresses = addresses(source, "listeners");
        var names = new ArrayList<String>();
        var listeners = new ArrayList<Listener>();
        for (var bound : addresses.isEmpty() ? List.of(new Address("PLAINTEXT", "", "9092")) : addresses) {
            if (controllers.stream().anyMatch(bound.listener()::equalsIgnoreCase)) {
                var protocol = protocol(source, bound).orElse("plaintext");
                var proofs = protocol.equals("plaintext") ? Set.of(Proof.NONE) : Set.<Proof>of();
                listeners.add(new Listener(Purpose.CONTROLLERS, bound.host(), proofs));
                continue;
            }
            names.add(freeName(bound, names));
            var conversion = new ListenerConversion(source, settings, differences, bound, names.getLast());
            conversion.convertAddress();
            var purpose = ofBrokers.equalsIgnoreCase(bound.listener()) ? Purpose.BROKERS : Purpose.CLIENTS;
            listeners.add(new Listener(purpose, bound.host(), conversion.convertSecurity()));
        }
        return listeners;
    }

    private static String freeName(Address bound, List<String> taken) {
        var name =
                taken.isEmpty() ? ListenerKeys.DEFAULT : lower(bound.listener()).replaceAll("[_-]", "");
        boolean usable = !taken.contains(name)
                && ListenerKeys.listenerIn(ListenerKeys.fullName(name, "host")).isPresent();
        return usable ? name : "port" + bound.port();
    }

    private static List<Address> addresses(ServerProperties source, String key) {
        return source.useList(key).stream()
                .map(item -> {
                    var parts = ADDRESS.matcher(item);
                    if (!parts.matches()) {
                        throw new IllegalArgumentException(key + ": '" + item + "' is not NAME://HOST:PORT");
                    }
                    return new Address(parts.group(1), parts.group(2), parts.group(3));
                })
                .toList();
    }

    private void convertAddress() {
        set(ListenerKeys.PORT, bound.port());
        set(ListenerKeys.HOST, bound.host());
        for (var advertised : addresses(source, "advertised.listeners")) {
            if (advertised.listener().equalsIgnoreCase(bound.listener())) {
                set(ListenerKeys.ADVERTISED_HOST, advertised.host());
                set(ListenerKeys.ADVERTISED_PORT, advertised.port());
            }
        }
    }

    /// Returns the proofs of which one is enough to use the listener.
    private Set<Proof> convertSecurity() {
        var protocol = protocol(source, bound)
                .orElseThrow(() -> new IllegalArgumentException(
                        "listener.security.protocol.map has no valid protocol for " + bound.listener()));
        boolean sasl = protocol.startsWith("sasl_");
        var certificates = "none";
        if (protocol.endsWith("ssl")) {
            // With SASL, Kafka ignores the broker's general ssl.client.auth (KIP-684).
            certificates = lower((sasl ? own("ssl.client.auth") : inherited("ssl.client.auth")).orElse("none"));
            set(ListenerKeys.TLS_MODE, "on");
            set(SecurityKeys.TLS_CLIENT_AUTH, certificates.replace("requested", "optional"));
            set(
                    SecurityKeys.TLS_MIN_VERSION,
                    inherited("ssl.enabled.protocols").orElse("").equals("TLSv1.3") ? "1.3" : "1.2");
        } else {
            set(ListenerKeys.TLS_MODE, "off");
        }
        if (!certificates.equals("none")) {
            compareAuthorities();
        }
        var rules = own("ssl.principal.mapping.rules");
        if (!sasl && !certificates.equals("none")) {
            set(ListenerKeys.CERTIFICATE_RULES, rules.orElse(""));
        }
        var proofs = sasl ? convertSasl() : convertWithoutSasl(certificates);
        return certificates.equals("required") ? Set.of() : proofs;
    }

    private void compareAuthorities() {
        for (var key : List.of("ssl.truststore.location", "ssl.truststore.certificates")) {
            var store = own(key);
            if (store.isPresent() && !store.equals(source.peek(key))) {
                differs(
                        SecurityKeys.TLS_CA,
                        "would be the node's, but " + bound.listener() + " had its own trust store: name a PEM file");
            }
        }
    }

    private Set<Proof> convertWithoutSasl(String certificates) {
        boolean authorizes = settings.containsKey(SecurityKeys.AUTH_MODE.name());
        if (certificates.equals("required")) {
            set(ListenerKeys.MECHANISMS, "none");
        } else if (authorizes && certificates.equals("none")) {
            set(ListenerKeys.USER, ANONYMOUS);
        } else if (authorizes) {
            differs(
                    SecurityKeys.TLS_CLIENT_AUTH,
                    "clients without a certificate must log in, but were ANONYMOUS in Kafka: give them a listener");
        }
        return Set.of(Proof.NONE);
    }

    private Set<Proof> convertSasl() {
        var mechanisms = inherited("sasl.enabled.mechanisms").orElse(ListenerKeys.GSSAPI);
        set(ListenerKeys.MECHANISMS, mechanisms);
        var proofs = EnumSet.noneOf(Proof.class);
        for (var mechanism : lower(mechanisms).split("\\s*,\\s*", -1)) {
            switch (mechanism) {
                case "scram-sha-256", "scram-sha-512" -> proofs.add(Proof.PASSWORD);
                case "plain" -> {
                    proofs.add(Proof.PASSWORD);
                    differs(
                            ListenerKeys.MECHANISMS,
                            "PLAIN admits the cluster's users, not those of JAAS: create them with 'weirlog user add'");
                }
                case "oauthbearer" -> {
                    proofs.add(Proof.TOKEN);
                    compareOpenId();
                }
                case "gssapi" -> convertKerberos();
                default -> differs(ListenerKeys.MECHANISMS, "'" + mechanism + "' has no counterpart");
            }
        }
        return proofs;
    }

    private void convertKerberos() {
        var rules = inherited("sasl.kerberos.principal.to.local.rules");
        set(ListenerKeys.RULES, rules.orElse(""));
        if (rules.orElse("DEFAULT").contains("DEFAULT")) {
            differs(
                    ListenerKeys.RULES,
                    "DEFAULT admits the realm of kerberos.principal, but in Kafka the default_realm of krb5.conf:"
                            + " if they differ, write RULE:[1:$1@$0](.*@REALM)s/@.*//");
        }
    }

    private void compareOpenId() {
        var handler = own("oauthbearer.sasl.server.callback.handler.class");
        if (handler.filter(TOKEN_VALIDATOR.asMatchPredicate()).isEmpty()) {
            differs(
                    ListenerKeys.MECHANISMS,
                    "OAUTHBEARER checks tokens by auth.oidc.issuer, but Kafka took unsigned ones or asked a plugin");
        }
        if (!settings.containsKey(SecurityKeys.AUTH_OIDC_ISSUER.name())) {
            differences.add("auth.oidc.issuer: is missing, so OAUTHBEARER would refuse the provider's tokens");
        }
        KafkaKeys.counterparts().filter(KafkaKeys.Counterpart::isOfOpenId).forEach(one -> {
            var value = own("oauthbearer." + one.kafkaName()).or(() -> inherited(one.kafkaName()));
            if (!value.map(one::convert).equals(Optional.ofNullable(settings.get(one.key())))) {
                differences.add(
                        one.key() + ": applies to all listeners, but " + bound.listener() + " had another value");
            }
        });
    }

    private void differs(ConfigKey<?> key, String reason) {
        differences.add(ListenerKeys.fullName(name, key.name()) + ": " + reason);
    }

    private static Optional<String> protocol(ServerProperties source, Address bound) {
        var protocol = lower(source.useList("listener.security.protocol.map").stream()
                .map(item -> item.split("\\s*:\\s*", -1))
                .filter(pair -> pair.length == 2 && pair[0].equalsIgnoreCase(bound.listener()))
                .map(pair -> pair[1])
                .findFirst()
                .orElse(bound.listener()));
        return Optional.of(protocol).filter(named -> named.matches("(sasl_)?(plaintext|ssl)"));
    }

    private Optional<String> own(String key) {
        return source.use("listener.name." + lower(bound.listener()) + "." + key);
    }

    private Optional<String> inherited(String key) {
        return own(key).or(() -> source.use(key));
    }

    private void set(ConfigKey<?> key, String value) {
        if (!value.isEmpty()) {
            settings.put(ListenerKeys.fullName(name, key.name()), value);
        }
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
