package io.weirlog.server.config;

import static io.weirlog.server.config.NodeConfigLoader.optional;
import static io.weirlog.server.config.NodeConfigLoader.problem;

import io.weirlog.common.Spelling;
import io.weirlog.server.config.ConfigResult.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the keys of OpenID providers. One provider has the keys `auth.oidc.KEY`. Each further one has the same keys as
/// `auth.oidc.providers.NAME.KEY`.
final class OidcSettings {
    private static final String PROVIDERS = ConfigKeys.OIDC_PROVIDERS_PREFIX;
    private static final String UNNAMED = "auth.oidc.";
    private static final String NONE = "none";
    /// A name has neither '.' nor '_', so that an environment variable can spell it.
    private static final Pattern NAMED = Pattern.compile(Pattern.quote(PROVIDERS) + "([a-z][a-z0-9]*)\\.(.+)");

    private static final List<ConfigKey<?>> KEYS = ConfigKeys.ALL.stream()
            .filter(key -> key.name().startsWith(UNNAMED))
            .toList();

    private final Map<String, Setting> settings;
    /// The provider's name; empty for the provider that `auth.oidc.KEY` configures.
    private final Optional<String> name;

    private OidcSettings(Map<String, Setting> settings, Optional<String> name) {
        this.settings = settings;
        this.name = name;
    }

    /// Returns the key of a named provider; empty if there is no such key.
    static Optional<ConfigKey<?>> providerKey(String key) {
        return providerKeys(key).filter(known -> known.name().equals(key)).findFirst();
    }

    /// The message for a key that begins with [ConfigKeys#OIDC_PROVIDERS_PREFIX] and does not exist.
    static String unknown(String key) {
        return Spelling.nearest(key, providerKeys(key).map(ConfigKey::name).toList())
                .map(nearest -> "there is no such key; did you mean " + nearest + "?")
                .orElse("there is no such key: write " + PROVIDERS + "NAME.KEY, with a NAME of lower-case letters"
                        + " and digits, and a KEY such as issuer or audience");
    }

    private static Stream<ConfigKey<?>> providerKeys(String key) {
        var provider = new OidcSettings(Map.of(), nameIn(key));
        return provider.name.isEmpty() ? Stream.empty() : KEYS.stream().map(provider::own);
    }

    private static Optional<String> nameIn(String key) {
        var parts = NAMED.matcher(key);
        return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
    }

    private static List<OidcSettings> providers(Map<String, Setting> settings) {
        var named = settings.keySet().stream()
                .flatMap(key -> nameIn(key).stream())
                .distinct()
                .sorted()
                .map(name -> new OidcSettings(settings, Optional.of(name)));
        return Stream.concat(Stream.of(new OidcSettings(settings, Optional.empty())), named)
                .filter(OidcSettings::isConfigured)
                .toList();
    }

    static List<ConfigProblem> problems(Map<String, Setting> settings) {
        var problems = new ArrayList<ConfigProblem>();
        var issuers = new HashMap<String, String>();
        for (var provider : providers(settings)) {
            provider.check(problems);
            var key = provider.own(SecurityKeys.AUTH_OIDC_ISSUER);
            provider.given(SecurityKeys.AUTH_OIDC_ISSUER)
                    .map(issuer -> issuers.putIfAbsent(issuer, key.name()))
                    .ifPresent(earlier -> problems.add(problem(settings, key, "is the same as " + earlier)));
        }
        return problems;
    }

    static List<OidcConfig> of(Map<String, Setting> settings) {
        return providers(settings).stream().map(OidcSettings::config).toList();
    }

    private String keyPrefix() {
        return name.map(known -> PROVIDERS + known + ".").orElse(UNNAMED);
    }

    private <T> ConfigKey<T> own(ConfigKey<T> key) {
        return new ConfigKey<>(
                keyPrefix() + key.name().substring(UNNAMED.length()), key.type(), key.defaultText(), key.doc());
    }

    private <T> Optional<T> given(ConfigKey<T> key) {
        return optional(settings, own(key));
    }

    private <T> T value(ConfigKey<T> key) {
        return given(key)
                .orElseGet(() -> key.type().parser().parse(key.defaultText().orElseThrow()));
    }

    private boolean isConfigured() {
        return name.isPresent()
                || KEYS.stream()
                        .anyMatch(
                                key -> key.defaultText().isEmpty() && given(key).isPresent());
    }

    private void check(List<ConfigProblem> problems) {
        for (var key : List.of(SecurityKeys.AUTH_OIDC_ISSUER, SecurityKeys.AUTH_OIDC_AUDIENCE)) {
            if (given(key).isEmpty()) {
                problems.add(problem(
                        settings, own(key), "is missing: each OpenID provider needs an issuer and an audience"));
            }
        }
        var keys = given(SecurityKeys.AUTH_OIDC_KEYS);
        if (keys.isEmpty()
                && given(SecurityKeys.AUTH_OIDC_ISSUER)
                        .filter(issuer -> !isDiscoverable(issuer))
                        .isPresent()) {
            problems.add(problem(
                    settings,
                    own(SecurityKeys.AUTH_OIDC_KEYS),
                    "is missing: the keys can be discovered only if the issuer is an https URL"));
        }
        if (keys.filter(location -> !location.startsWith("https:")).isPresent()) {
            Stream.of(SecurityKeys.AUTH_OIDC_CA, SecurityKeys.AUTH_OIDC_TOKEN_FILE)
                    .filter(key -> given(key).isPresent())
                    .forEach(key -> problems.add(
                            problem(settings, own(key), "has no effect, because the keys come from a file")));
        }
    }

    /// OpenID Connect Discovery 1.0, section 3: an issuer is an https URL without query or fragment.
    private static boolean isDiscoverable(String issuer) {
        return ConfigTypes.isHttpsUrl(issuer) && !issuer.contains("?") && !issuer.contains("#");
    }

    private OidcConfig config() {
        var roles = value(SecurityKeys.AUTH_OIDC_ROLES_CLAIM);
        var rolesSetting = settings.get(own(SecurityKeys.AUTH_OIDC_ROLES_CLAIM).name());
        boolean implied = rolesSetting != null && rolesSetting.origin() instanceof ConfigOrigin.Default;
        return new OidcConfig(
                keyPrefix(),
                value(SecurityKeys.AUTH_OIDC_ISSUER),
                value(SecurityKeys.AUTH_OIDC_AUDIENCE),
                new OidcConfig.Keys(
                        given(SecurityKeys.AUTH_OIDC_KEYS),
                        given(SecurityKeys.AUTH_OIDC_CA),
                        given(SecurityKeys.AUTH_OIDC_TOKEN_FILE)),
                new OidcConfig.Claim(
                        value(SecurityKeys.AUTH_OIDC_USER_CLAIM), prefix(SecurityKeys.AUTH_OIDC_USER_PREFIX), false),
                roles.equals(NONE)
                        ? Optional.empty()
                        : Optional.of(
                                new OidcConfig.Claim(roles, prefix(SecurityKeys.AUTH_OIDC_ROLES_PREFIX), implied)),
                value(SecurityKeys.AUTH_OIDC_CLOCK_SKEW));
    }

    /// A named provider's prefix defaults to `NAME:`, so that its users and roles do not clash with others.
    private String prefix(ConfigKey<String> key) {
        return given(key)
                .map(prefix -> prefix.equals(NONE) ? "" : prefix)
                .orElseGet(() -> name.map(known -> known + ":").orElse(""));
    }
}
