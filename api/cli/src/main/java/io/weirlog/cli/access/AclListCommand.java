package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.AccessRule;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "list", description = "List access rules.")
final class AclListCommand extends ClientCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "USER",
            description = "Only this user's rules. A quoted * selects the rules that apply to all users. Default: all"
                    + " rules.")
    private Optional<String> principal = Optional.empty();

    @Option(names = "--role", paramLabel = "ROLE", description = "Only this role's rules, in place of USER.")
    private Optional<String> role = Optional.empty();

    @Override
    public Integer call() throws CommandFailed {
        if (principal.isPresent() && role.isPresent()) {
            throw new CommandFailed("give either USER or --role");
        }
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            var rules = role.isPresent() ? access.listRoleRules(role.get()) : access.listRules(principal);
            print(() -> text(rules), () -> AclJson.of(rules));
        }
        return ExitCode.OK;
    }

    static String text(List<AccessRule> rules) {
        var table = new TextTable("USER", "RULE", "OPERATION", "TYPE", "NAME", "FROM");
        for (var rule : rules) {
            table.row(
                    rule.role().isEmpty() ? rule.principal() : "role " + rule.role(),
                    rule.allow() ? "allow" : "deny",
                    AclOptions.word(rule.operation()),
                    AclOptions.word(rule.type()),
                    name(rule),
                    rule.host());
        }
        return table.toString();
    }

    private static String name(AccessRule rule) {
        var name = rule.pattern();
        return !rule.prefix() && name.length() > 1 && name.endsWith(AccessRule.ANY) ? name + " (literal)" : name;
    }
}
