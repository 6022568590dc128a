package io.weirlog.cli.access;

import io.weirlog.client.Access;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.PrincipalType;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.server.explain.text.AclCommand;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The options that describe access rules: each one adds a rule.
public final class AclOptions {
    private static final int RULE_PARTS = 3;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create(); // Replaced by picocli.

    @Parameters(arity = "0..1", paramLabel = "USER", description = "The user; * (quoted) means all users.")
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = {
                "A role, in place of USER.",
                "In `acl explain`, the option instead names a role that the user's OpenID token lists, and"
                        + " may be repeated."
            })
    private List<String> roles = List.of();

    @Option(
            names = "--read",
            paramLabel = "TOPIC",
            description = {
                "Read a topic. 'orders-*' matches all topics that start with 'orders-', and '*' matches all topics.",
                "You may repeat each option that names an operation."
            })
    private List<String> read = List.of();

    @Option(names = "--write", paramLabel = "TOPIC", description = "Write to a topic.")
    private List<String> write = List.of();

    @Option(names = "--group", paramLabel = "GROUP", description = "Consume as a member of a group.")
    private List<String> groups = List.of();

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "Write in transactions with this transactional id.")
    private List<String> transactionalIds = List.of();

    @Option(
            names = "--operation",
            paramLabel = "OPERATION:TYPE:NAME",
            description = {
                "Any other operation, such as delete:topic:orders, all:group:* or alter:cluster.",
                "Operations: all, read, write, create, delete, alter, describe, cluster-action, describe-configs,"
                        + " alter-configs, idempotent-write.",
                "Types: topic, group, transactional-id, cluster."
            })
    private List<String> operations = List.of();

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            defaultValue = AccessRule.ANY,
            description = "Only for clients that connect from this address, or from a network such as 10.0.0.0/8.")
    private String host = AccessRule.ANY;

    /// Returns the user's name, or an empty string if the options name only roles.
    public String principal() {
        if (user.isEmpty() && roles.isEmpty()) {
            throw new ParameterException(command.commandLine(), "Missing required parameter: 'USER', or --role");
        }
        return user.orElse("");
    }

    public List<String> roles() {
        return roles;
    }

    /// A change concerns one user or one role.
    void requireOnePrincipal() {
        if (roles.size() + (user.isPresent() ? 1 : 0) != 1) {
            throw new ParameterException(command.commandLine(), "Give either USER or one --role");
        }
    }

    /// Returns the cluster's rules for the given user or role.
    List<AccessRule> stored(Access access) {
        return roles.isEmpty() ? access.listRules(Optional.of(principal())) : access.listRoleRules(roles.getFirst());
    }

    /// Normalises an IPv6 address as the cluster does, so that it matches stored rules. An invalid address is left for
    /// the cluster to reject.
    private String host() {
        if (host.indexOf(':') < 0) {
            return host;
        }
        int slash = host.indexOf('/') < 0 ? host.length() : host.indexOf('/');
        try {
            return InetAddress.ofLiteral(host.substring(0, slash)).getHostAddress() + host.substring(slash);
        } catch (IllegalArgumentException e) {
            return host;
        }
    }

    /// The rules for the user, or without a user for the first role.
    ///
    /// @param allow whether the rules allow or deny
    public List<AccessRule> rules(boolean allow) {
        var rules = new ArrayList<AccessRule>();
        read.forEach(name -> rules.add(rule(AccessOperation.READ, ResourceType.TOPIC, name)));
        write.forEach(name -> rules.add(rule(AccessOperation.WRITE, ResourceType.TOPIC, name)));
        groups.forEach(name -> rules.add(rule(AccessOperation.READ, ResourceType.GROUP, name)));
        transactionalIds.forEach(name -> rules.add(rule(AccessOperation.WRITE, ResourceType.TRANSACTIONAL_ID, name)));
        operations.forEach(text -> rules.add(parse(text)));
        var from = host();
        return rules.stream()
                .map(rule -> rule.from(from))
                .map(rule -> allow ? rule : rule.denied())
                .toList();
    }

    private AccessRule rule(AccessOperation operation, ResourceType type, String pattern) {
        return principal().isEmpty() && !roles.isEmpty()
                ? AccessRule.allowRole(roles.getFirst(), operation, type, pattern)
                : AccessRule.allow(principal(), operation, type, pattern);
    }

    private AccessRule parse(String text) {
        var parts = text.split(":", RULE_PARTS);
        var operation = constant(AccessOperation.values(), AccessOperation.UNKNOWN, parts[0], text);
        var type = constant(ResourceType.values(), ResourceType.UNKNOWN, parts.length > 1 ? parts[1] : "", text);
        if (type == ResourceType.CLUSTER && parts.length < RULE_PARTS) {
            return rule(operation, type, AccessRule.CLUSTER);
        }
        if (parts.length < RULE_PARTS) {
            throw new IllegalArgumentException(
                    "--operation " + text + " has no resource name: use OPERATION:TYPE:NAME");
        }
        return rule(operation, type, parts[2]);
    }

    /// Returns the command that adds or removes this rule, if one can name it.
    public static List<String> command(String verb, AccessRule rule) {
        return AclCommand.of(verb, inMetadata(rule));
    }

    static io.weirlog.metadata.access.AccessRule inMetadata(AccessRule rule) {
        var type = io.weirlog.metadata.access.ResourceType.valueOf(rule.type().name());
        return new io.weirlog.metadata.access.AccessRule(
                new ResourcePattern(type, rule.resource(), rule.prefix()),
                rule.role().isEmpty() ? PrincipalType.USER : PrincipalType.ROLE,
                rule.role().isEmpty() ? rule.principal() : rule.role(),
                HostPattern.parse(rule.host()),
                Operation.valueOf(rule.operation().name()),
                rule.allow());
    }

    /// Returns the constant's spelling on the command line.
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static <E extends Enum<E>> E constant(E[] constants, E unknown, String word, String text) {
        var name = word.toUpperCase(Locale.ROOT).replace('-', '_');
        return Arrays.stream(constants)
                .filter(constant -> constant != unknown && constant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--operation " + text + ": '" + word
                        + "' is unknown; use OPERATION:TYPE:NAME, such as delete:topic:orders"));
    }
}
