package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Access;
import io.weirlog.client.AccessRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "remove", description = "Remove access rules. Give the same options as when you added the rules.")
final class AclRemoveCommand extends ClientCommand {
    @Mixin
    private final AclOptions options = new AclOptions();

    @Mixin
    private final AclChange change = new AclChange();

    @Option(names = "--deny", description = "Remove deny rules instead of allow rules.")
    private boolean deny;

    @Option(names = "--all", description = "Remove all rules of this user or role.")
    private boolean all;

    @Override
    public Integer call() throws CommandFailed {
        options.requireOnePrincipal();
        var named = options.rules(!deny);
        if (named.isEmpty() != all) {
            throw new CommandFailed("specify the rules to remove with --read, --write and so on, or use --all");
        }
        List<AccessRule> removed;
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            removed = all ? options.stored(access) : existing(access, named);
            change.make(streams(), access, removed, List.of());
        }
        print(
                () -> "removed " + Quantities.count(removed.size(), "rule")
                        + (removed.isEmpty() ? "" : ":" + System.lineSeparator() + AclChange.text(removed)),
                () -> Json.object("removed", AclJson.of(removed)));
        return ExitCode.OK;
    }

    /// Fails if a named rule does not exist, because it is probably mistyped.
    private List<AccessRule> existing(Access access, List<AccessRule> named) throws CommandFailed {
        var stored = new HashSet<>(options.stored(access));
        var found = new ArrayList<AccessRule>();
        for (var rule : named) {
            var meant = stored.contains(rule) ? rule : literal(rule);
            if (!stored.contains(meant)) {
                throw new CommandFailed(
                        "there is no such rule: " + rule + "; see `weirlog acl list`. Nothing was removed");
            }
            found.add(meant);
        }
        return found;
    }

    /// Kafka's tools can store a name that ends with `*` and is no prefix.
    private static AccessRule literal(AccessRule rule) {
        return new AccessRule(
                rule.type(),
                rule.pattern(),
                false,
                rule.principal(),
                rule.host(),
                rule.operation(),
                rule.allow(),
                rule.role());
    }
}
