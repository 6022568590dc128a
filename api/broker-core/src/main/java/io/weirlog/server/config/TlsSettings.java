package io.weirlog.server.config;

import static io.weirlog.server.config.NodeConfigLoader.optional;
import static io.weirlog.server.config.NodeConfigLoader.problem;
import static io.weirlog.server.config.NodeConfigLoader.value;

import io.weirlog.server.config.ConfigResult.Setting;
import io.weirlog.tls.TlsFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads and validates the TLS keys.
final class TlsSettings {
    private TlsSettings() {}

    /// The file keys may be set even with TLS off, because client commands read the same variables.
    static List<ConfigProblem> problems(Map<String, Setting> settings) {
        var mode = value(settings, SecurityKeys.TLS_MODE);
        if (mode == TlsMode.OFF) {
            return List.of();
        }
        var problems = new ArrayList<ConfigProblem>();
        for (var key : List.of(SecurityKeys.TLS_CERTIFICATE, SecurityKeys.TLS_KEY, SecurityKeys.TLS_CA)) {
            if (optional(settings, key).isEmpty()) {
                problems.add(problem(
                        settings,
                        key,
                        "is missing, but tls.mode is " + mode.value()
                                + ": give the path of a PEM file (weirlog tls init creates one)"));
            }
        }
        return problems;
    }

    static Optional<NodeConfig.Tls> of(Map<String, Setting> settings) {
        var mode = value(settings, SecurityKeys.TLS_MODE);
        if (mode == TlsMode.OFF) {
            return Optional.empty();
        }
        return Optional.of(new NodeConfig.Tls(
                mode,
                TlsFiles.of(
                        value(settings, SecurityKeys.TLS_CERTIFICATE),
                        value(settings, SecurityKeys.TLS_KEY),
                        value(settings, SecurityKeys.TLS_CA)),
                value(settings, SecurityKeys.TLS_CLIENT_AUTH),
                value(settings, SecurityKeys.TLS_MIN_VERSION),
                value(settings, SecurityKeys.TLS_NODE_IDENTITY),
                value(settings, SecurityKeys.TLS_RELOAD_INTERVAL)));
    }
}
