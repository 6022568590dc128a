package io.weirlog.server.config;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Durability;
import io.weirlog.common.Quantities;
import io.weirlog.tls.TlsVersion;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The types of values that the keys of [ConfigKeys] have.
final class ConfigTypes {
    /// A host name (RFC 1123), an IPv4 or an IPv6 address: no ports, no schemes. Whether it resolves shows at start.
    private static final Pattern HOST = Pattern.compile(
            "[A-Za-z0-9]([A-Za-z0-9._-]{0,252})|[0-9A-Fa-f]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9]+)?");

    private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    /// `2@node-2:7173:7172`; an IPv6 address stands in brackets.
    private static final Pattern VOTER =
            Pattern.compile("(\\d{1,9})@(?:\\[([^]]+)]|([^:@\\[\\]]+))(?::(\\d{1,5})(?::(\\d{1,5}))?)?");

    private static final int NAME_CHARS_MAX = 249;

    private ConfigTypes() {}

    static ConfigType<Integer> integer(int min, int max) {
        return new ConfigType<>(
                "a whole number from " + min + " to " + max, text -> (int) inRange(Long.parseLong(text), min, max));
    }

    static ConfigType<Integer> millis(int min, int max) {
        return time(TimeUnit.MILLISECONDS, min, max);
    }

    /// For a key whose name ends with its unit. A bare number has that unit.
    static ConfigType<Integer> time(TimeUnit unit, int min, int max) {
        long unitMillis = unit.toMillis(1);
        var range = "%s or a duration, from %s to %s"
                .formatted(
                        (unitMillis == 1 ? "" : "whole ") + unit.name().toLowerCase(Locale.ROOT),
                        Units.showDuration(Duration.ofMillis(min * unitMillis)),
                        Units.showDuration(Duration.ofMillis(max * unitMillis)));
        return new ConfigType<>(range, text -> {
            if (text.matches("\\+?\\d+")) {
                return (int) inRange(Long.parseLong(text), min, max);
            }
            long millis = Quantities.millis(text);
            if (millis % unitMillis != 0) {
                throw new IllegalArgumentException("a fraction of the unit");
            }
            return (int) inRange(millis / unitMillis, min, max);
        });
    }

    /// Accepts what a topic config in milliseconds does, so that the metadata machine reads the same value.
    static ConfigType<Long> millisOrDuration(Duration max) {
        return new ConfigType<>(
                "milliseconds or a duration, from 0 to " + Units.showDuration(max) + ", such as 86400000 or 1d",
                text -> inRange(
                        text.matches("\\d+") ? Long.parseLong(text) : Quantities.millis(text), 0, max.toMillis()));
    }

    static ConfigType<Boolean> trueOrFalse() {
        return new ConfigType<>("true or false", text -> switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException(text);
        });
    }

    static ConfigType<Integer> port() {
        return new ConfigType<>(
                "a port from 0 (any free one) to 65535", text -> (int) inRange(Long.parseLong(text), 0, 65_535));
    }

    static ConfigType<OptionalInt> portOrOff() {
        return new ConfigType<>(
                "a port from 0 (any free one) to 65535, or 'off'",
                text -> text.equals("off")
                        ? OptionalInt.empty()
                        : OptionalInt.of((int) inRange(Long.parseLong(text), 0, 65_535)));
    }

    static ConfigType<Integer> bytesInt(int min, int max) {
        return new ConfigType<>(sizeRange(min, max), text -> (int) inRange(Units.parseBytes(text), min, max));
    }

    static ConfigType<Long> bytesLong(long min, long max) {
        return new ConfigType<>(sizeRange(min, max), text -> inRange(Units.parseBytes(text), min, max));
    }

    /// Includes the largest long, which stands for no limit in Kafka's configs.
    static ConfigType<Long> anyBytes() {
        return new ConfigType<>(
                "a size, such as 8388608 or 8MiB",
                text -> text.matches("\\d+") ? Long.parseLong(text) : Units.parseBytes(text));
    }

    static ConfigType<OptionalLong> bytesOr(String none, long min, long max) {
        return new ConfigType<>(
                sizeRange(min, max) + ", or '" + none + "'",
                text -> text.equals(none)
                        ? OptionalLong.empty()
                        : OptionalLong.of(inRange(Units.parseBytes(text), min, max)));
    }

    static ConfigType<Duration> duration(Duration min, Duration max) {
        return new ConfigType<>(
                "a duration from " + Units.showDuration(min) + " to " + Units.showDuration(max)
                        + ", such as 500ms or 30s",
                text -> {
                    var duration = Units.parseDuration(text);
                    if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
                        throw new IllegalArgumentException("out of range");
                    }
                    return duration;
                });
    }

    static ConfigType<String> host() {
        return new ConfigType<>("a host name or address (without a port)", text -> matching(HOST, text));
    }

    static ConfigType<String> clusterId() {
        return new ConfigType<>("an id of 1 to 64 letters, digits, '-' and '_'", text -> matching(CLUSTER_ID, text));
    }

    static ConfigType<String> name() {
        return new ConfigType<>("a name of 1 to 249 characters", text -> {
            if (text.isBlank() || text.length() > NAME_CHARS_MAX) {
                throw new IllegalArgumentException("malformed");
            }
            return text;
        });
    }

    static ConfigType<Set<String>> names() {
        return new ConfigType<>("a list of names, such as password,iban", text -> Set.copyOf(items(text)));
    }

    static ConfigType<List<VoterAddress>> voters() {
        return new ConfigType<>(
                "a list of ID@HOST[:RAFT_PORT[:INTERNAL_PORT]], such as 1@node-1,2@node-2,3@node-3",
                text -> items(text).stream().map(ConfigTypes::voter).toList());
    }

    private static VoterAddress voter(String text) {
        var parts = VOTER.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("malformed");
        }
        var bracketed = parts.group(2);
        return new VoterAddress(
                new BrokerId(Integer.parseInt(parts.group(1))),
                matching(HOST, bracketed != null ? bracketed : parts.group(3)),
                port(parts.group(4)),
                port(parts.group(5)));
    }

    private static OptionalInt port(@Nullable String text) {
        return text == null ? OptionalInt.empty() : OptionalInt.of((int) inRange(Long.parseLong(text), 1, 65_535));
    }

    static ConfigType<Path> folder() {
        return new ConfigType<>("the path of a directory", text -> Path.of(given(text)));
    }

    static ConfigType<Path> file() {
        return new ConfigType<>("the path of a file", text -> Path.of(given(text)));
    }

    static ConfigType<Durability> durability() {
        return new ConfigType<>(
                "fsync or page-cache", text -> Durability.fromConfig(text).orElseThrow(IllegalArgumentException::new));
    }

    static ConfigType<TlsMode> tlsMode() {
        return oneOf(TlsMode.values(), "'off', 'allow', 'prefer' or 'on'");
    }

    static ConfigType<NodeConfig.ClientAuth> clientAuth() {
        return oneOf(NodeConfig.ClientAuth.values(), "'none', 'optional' or 'required'");
    }

    static ConfigType<TlsVersion> tlsVersion() {
        return new ConfigType<>(
                "'1.3' or '1.2'",
                text -> Arrays.stream(TlsVersion.values())
                        .filter(version -> version.number().equals(text))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(text)));
    }

    static ConfigType<List<IdentityPattern>> identities() {
        return new ConfigType<>(
                "a list of uri:NAME, dns:NAME and cn:NAME, where * stands for any characters",
                IdentityPattern::parseAll);
    }

    static ConfigType<AuthMode> authMode() {
        return oneOf(AuthMode.values(), "'off', 'observe' or 'on'");
    }

    /// Accepts and strips Kafka's `User:` prefix on each name.
    static ConfigType<Set<String>> users() {
        return new ConfigType<>(
                "a list of users separated by semicolons",
                text -> Arrays.stream(text.split(";", -1))
                        .map(String::strip)
                        .map(user -> user.startsWith("User:") ? user.substring("User:".length()) : user)
                        .map(ConfigTypes::given)
                        .collect(Collectors.toUnmodifiableSet()));
    }

    static ConfigType<List<CertificateRule>> certificateRules() {
        return new ConfigType<>(
                "a list of DEFAULT and RULE:PATTERN/USER/ or RULE:PATTERN/USER/L", CertificateRule::parseAll);
    }

    static ConfigType<String> text() {
        return new ConfigType<>("a text", ConfigTypes::given);
    }

    static ConfigType<String> fileOrUrl() {
        return new ConfigType<>("a file's path or an https URL", text -> {
            if (text.startsWith("http:")) {
                throw new IllegalArgumentException("keys fetched without TLS could be forged");
            }
            if (text.startsWith("https:") && !isHttpsUrl(text)) {
                throw new IllegalArgumentException("malformed");
            }
            return text.startsWith("https:") ? text : Path.of(given(text)).toString();
        });
    }

    static boolean isHttpsUrl(String text) {
        try {
            return text.startsWith("https:") && URI.create(text).getHost() != null;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    static List<String> items(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(item -> given(item.strip()))
                .toList();
    }

    private static String given(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("empty");
        }
        return text;
    }

    /// Accepts the names of the constants, in lower case.
    static <E extends Enum<E>> ConfigType<E> oneOf(E[] constants, String expected) {
        return new ConfigType<>(
                expected,
                text -> Arrays.stream(constants)
                        .filter(one -> one.name().toLowerCase(Locale.ROOT).equals(text))
                        .findFirst()
                        .orElseThrow(IllegalArgumentException::new));
    }

    static ConfigType<List<Path>> folders() {
        return new ConfigType<>("a list of directories, such as /disk1/weirlog,/disk2/weirlog", text -> {
            if (text.startsWith("[") && text.endsWith("]")) {
                // Reject YAML list syntax outside YAML: the directories would be "[/disk1" and "/disk2]".
                throw new IllegalArgumentException("brackets");
            }
            return items(text).stream().map(Path::of).toList();
        });
    }

    static ConfigType<LoggingFormat> loggingFormat() {
        return oneOf(LoggingFormat.values(), "'text' or 'json'");
    }

    static ConfigType<LogLevel> logLevel() {
        return new ConfigType<>(
                "trace, debug, info, warn, error or off", text -> LogLevel.valueOf(text.toUpperCase(Locale.ROOT)));
    }

    static ConfigType<LagDetail> lagDetail() {
        return oneOf(LagDetail.values(), "off, group, topic or partition");
    }

    static ConfigType<Set<Role>> roles() {
        return new ConfigType<>("a list of 'broker' and 'controller'", text -> {
            var roles = EnumSet.noneOf(Role.class);
            for (var name : text.split(",", -1)) {
                roles.add(role(name.strip()));
            }
            return roles;
        });
    }

    private static Role role(String name) {
        for (var role : Role.values()) {
            if (role.configName().equals(name)) {
                return role;
            }
        }
        throw new IllegalArgumentException("no such role");
    }

    private static long inRange(long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException("out of range");
        }
        return value;
    }

    private static String sizeRange(long min, long max) {
        return "a size from " + Units.showBytes(min) + " to " + Units.showBytes(max) + ", such as 8388608 or 8MiB";
    }

    static String matching(Pattern pattern, String text) {
        if (!pattern.matcher(text).matches()) {
            throw new IllegalArgumentException("malformed");
        }
        return text;
    }
}
