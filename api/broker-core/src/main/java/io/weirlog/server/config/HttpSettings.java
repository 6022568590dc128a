package io.weirlog.server.config;

import static io.weirlog.server.config.NodeConfigLoader.optional;
import static io.weirlog.server.config.NodeConfigLoader.problem;
import static io.weirlog.server.config.NodeConfigLoader.value;

import io.weirlog.server.config.ConfigResult.Setting;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Reads and validates the keys of the HTTP port.
final class HttpSettings {
    private HttpSettings() {}

    static List<ConfigProblem> problems(Map<String, Setting> settings) {
        var mode = value(settings, SecurityKeys.TLS_MODE);
        boolean tls = value(settings, NodeKeys.HTTP_TLS);
        if (tls && mode == TlsMode.OFF) {
            return List.of(problem(
                    settings,
                    NodeKeys.HTTP_TLS,
                    "uses the node's certificates, but tls.mode is off: set tls.mode, or leave it false"));
        }
        if (value(settings, NodeKeys.HTTP_METRICS_PLAINTEXT)
                && optional(settings, SecurityKeys.AUTH_METRICS_TOKEN_FILE).isEmpty()) {
            return List.of(problem(
                    settings,
                    NodeKeys.HTTP_METRICS_PLAINTEXT,
                    "admits only the metrics token: set auth.metrics.token.file, or leave it false"));
        }
        if (tls || mode != TlsMode.ON) {
            return List.of();
        }
        return Stream.of(NodeKeys.HTTP_RECORDS_ENABLE, NodeKeys.HTTP_RECORDS_READ)
                .filter(key -> value(settings, key))
                .map(key -> problem(
                        settings,
                        key,
                        "would serve records without TLS, but tls.mode is on: set http.tls, or leave it false"))
                .toList();
    }

    static HttpConfig of(Map<String, Setting> settings) {
        return new HttpConfig(
                value(settings, NodeKeys.HTTP_TLS),
                records(settings),
                value(settings, NodeKeys.CONSOLE_ENABLE),
                optional(settings, NodeKeys.HTTP_RECORDS_MASK).orElse(Set.of()),
                optional(settings, SecurityKeys.AUTH_METRICS_TOKEN_FILE),
                value(settings, NodeKeys.HTTP_METRICS_PLAINTEXT));
    }

    private static HttpConfig.Records records(Map<String, Setting> settings) {
        if (value(settings, NodeKeys.HTTP_RECORDS_ENABLE)) {
            return HttpConfig.Records.READ_AND_CHANGE;
        }
        return value(settings, NodeKeys.HTTP_RECORDS_READ) ? HttpConfig.Records.READ : HttpConfig.Records.NONE;
    }
}
