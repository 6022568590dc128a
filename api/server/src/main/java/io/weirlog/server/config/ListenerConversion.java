package io.weirlog.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Converts the client listeners of a `server.properties`. The first becomes the one at `kafka.port`.
final class ListenerConversion {
    /// Kafka's name for clients without a login.
    static final String ANONYMOUS = "ANONYMOUS";

    private static final Pattern ADDRESS = Pattern.compile("([\\w-]+)://\\[?([^\\[\\]]*)]?:(\\d+)");

    private final ServerProperties source;
    private final Map<String, String> settings;
    private final Address bound;
    private final String name;

    private record Address(String listener, String host, String port) {}

    private ListenerConversion(ServerProperties source, Map<String, String> settings, Address bound, String name) {
        this.source = source;
        this.settings = settings;
        this.bound = bound;
        this.name = name;
    }

    static void convert(ServerProperties source, Map<String, String> settings) {
        var controllers = source.useList("controller.listener.names");
        var listeners = addresses(source, "listeners");
        var names = new ArrayList<String>();
        for (var bound : listeners.isEmpty() ? List.of(new Address("PLAINTEXT", "", "9092")) : listeners) {
            if (controllers.stream().noneMatch(bound.listener()::equalsIgnoreCase)) {
                var name = names.isEmpty()
                        ? ListenerKeys.DEFAULT
                        : lower(bound.listener()).replaceAll("[_-]", "");
                boolean usable = !names.contains(name)
                        && ListenerKeys.listenerIn(ListenerKeys.fullName(name, "host"))
                                .isPresent();
                names.add(usable ? name : "port" + bound.port());
                var conversion = new ListenerConversion(source, settings, bound, names.getLast());
                conversion.convertAddress();
                conversion.convertSecurity();
            }
        }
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

    private void convertSecurity() {
        var protocol = protocol();
        boolean sasl = protocol.startsWith("sasl_");
        var certificates = "none";
        if (protocol.endsWith("ssl")) {
            // With SASL, Kafka ignores the broker's general ssl.client.auth (KIP-684).
            certificates = lower((sasl ? own("ssl.client.auth") : inherited("ssl.client.auth")).orElse("none"));
            set(ListenerKeys.TLS_MODE, "on");
            set(ConfigKeys.TLS_CLIENT_AUTH, certificates.replace("requested", "optional"));
            set(
                    ConfigKeys.TLS_MIN_VERSION,
                    inherited("ssl.enabled.protocols").orElse("").equals("TLSv1.3") ? "1.3" : "1.2");
        } else {
            set(ListenerKeys.TLS_MODE, "off");
        }
        if (sasl) {
            set(ListenerKeys.MECHANISMS, inherited("sasl.enabled.mechanisms").orElse(ListenerKeys.GSSAPI));
            set(
                    ListenerKeys.RULES,
                    inherited("sasl.kerberos.principal.to.local.rules").orElse(""));
        } else if (certificates.equals("required")) {
            set(ListenerKeys.MECHANISMS, "none");
        } else if (certificates.equals("none") && settings.containsKey(ConfigKeys.AUTH_MODE.name())) {
            set(ListenerKeys.USER, ANONYMOUS);
        }
    }

    private String protocol() {
        var protocol = lower(source.useList("listener.security.protocol.map").stream()
                .map(item -> item.split("\\s*:\\s*", -1))
                .filter(pair -> pair.length == 2 && pair[0].equalsIgnoreCase(bound.listener()))
                .map(pair -> pair[1])
                .findFirst()
                .orElse(bound.listener()));
        if (!protocol.matches("(sasl_)?(plaintext|ssl)")) {
            throw new IllegalArgumentException(
                    "listener.security.protocol.map has no valid protocol for " + bound.listener());
        }
        return protocol;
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
