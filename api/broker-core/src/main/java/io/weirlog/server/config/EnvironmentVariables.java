package io.weirlog.server.config;

import io.weirlog.common.Spelling;
import io.weirlog.server.config.ConfigResult.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds the keys that are given as `WEIRLOG_…` variables.
final class EnvironmentVariables {
    /// The launcher, the commands and the build read these variables. They are never configuration keys of a node.
    private static final Set<String> RESERVED = Set.of(
            "WEIRLOG_HOME",
            "WEIRLOG_JAVA_OPTS",
            "WEIRLOG_TRAIN",
            "WEIRLOG_CONFIG",
            "WEIRLOG_CONNECTION",
            "WEIRLOG_BOOTSTRAP_SERVER",
            "WEIRLOG_REHEARSAL",
            "WEIRLOG_USER",
            "WEIRLOG_PASSWORD_FILE",
            "WEIRLOG_TOKEN",
            "WEIRLOG_TOKEN_FILE",
            "WEIRLOG_REGISTRY_LOGIN",
            "WEIRLOG_REGISTRY_TOKEN",
            "WEIRLOG_REQUIRE_TOOLS");

    private static final String TOPIC_DEFAULTS_PREFIX = "WEIRLOG_TOPIC_DEFAULTS_";
    private static final String LOGGER_PREFIX = "WEIRLOG_LOGGING_LEVEL_";
    private static final String LISTENERS_PREFIX = "WEIRLOG_KAFKA_LISTENERS_";
    private static final String OIDC_PROVIDERS_PREFIX = "WEIRLOG_AUTH_OIDC_PROVIDERS_";
    private static final Map<String, String> KEYS =
            ConfigKeys.ALL.stream().collect(Collectors.toUnmodifiableMap(ConfigKey::environmentName, ConfigKey::name));

    /// Matches the variables that Kubernetes injects into pods for a service named `weirlog` or `weirlog-…` (Kubernetes
    /// documentation, "Service", section "Environment variables").
    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    private static final Pattern SERVICE_LINK_VALUE = Pattern.compile("(tcp|udp|sctp)://.*");

    private EnvironmentVariables() {}

    /// The settings in the order of their variables' names. An empty variable counts as not set: compose files and
    /// charts often pass empty variables.
    static List<Setting> settings(Map<String, String> environment, List<ConfigProblem> problems) {
        var settings = new ArrayList<Setting>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (!isOurs(variable, value)) {
                return;
            }
            var origin = new ConfigOrigin.Environment(variable);
            var key = KEYS.get(variable);
            var spelled = keyName(variable);
            if (key != null) {
                settings.add(new Setting(key, value, origin));
            } else if (RetiredKeys.contains(spelled)
                    || variable.startsWith(TOPIC_DEFAULTS_PREFIX)
                    || variable.startsWith(OIDC_PROVIDERS_PREFIX)
                    || variable.startsWith(LISTENERS_PREFIX)
                    || variable.startsWith(LOGGER_PREFIX)) {
                settings.add(new Setting(spelled, value, origin));
            } else {
                problems.add(new ConfigProblem(variable, origin, unknown(variable)));
            }
        });
        return settings;
    }

    private static boolean isOurs(String variable, String value) {
        return variable.startsWith(ConfigKey.ENVIRONMENT_PREFIX)
                && !value.isEmpty()
                && !RESERVED.contains(variable)
                && !SERVICE_LINK.matcher(variable).matches()
                && !SERVICE_LINK_VALUE.matcher(value).matches();
    }

    private static String keyName(String variable) {
        var name = variable.substring(ConfigKey.ENVIRONMENT_PREFIX.length());
        return name.toLowerCase(Locale.ROOT).replace('_', '.');
    }

    private static String unknown(String variable) {
        var advice = KafkaKeys.advice(keyName(variable));
        if (advice.isPresent()) {
            return "there is no such variable, only a key of Kafka's; " + advice.get();
        }
        var known = new TreeSet<>(KEYS.keySet());
        known.addAll(RESERVED);
        return Spelling.nearest(variable, known)
                .map(nearest -> "there is no such variable; did you mean " + nearest + "?")
                .orElse("there is no such variable");
    }
}
