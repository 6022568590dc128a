package io.weirlog.server.config;

import static io.weirlog.server.config.NodeConfigLoader.optional;
import static io.weirlog.server.config.NodeConfigLoader.value;

import io.weirlog.server.config.ConfigResult.Setting;
import java.util.Map;
import java.util.Set;

/// Reads the authentication and authorization keys.
final class AuthSettings {
    private AuthSettings() {}

    static NodeConfig.Auth of(Map<String, Setting> settings) {
        return new NodeConfig.Auth(
                value(settings, SecurityKeys.AUTH_MODE),
                optional(settings, SecurityKeys.AUTH_SUPER_USERS).orElse(Set.of()),
                optional(settings, SecurityKeys.AUTH_ADMIN_TOKEN_FILE),
                value(settings, SecurityKeys.AUTH_CERTIFICATE_RULES),
                ListenerSettings.certificateRules(settings),
                OidcSettings.of(settings),
                optional(settings, SecurityKeys.AUTH_TRAIL_FILE));
    }
}
