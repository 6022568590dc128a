package io.weirlog.cli.access;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.AccessRule;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "list", description = "List access rules.")
final class AclListCommand extends ClientCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "USER",
            description = "Only this user's rules; * (quoted) for the rules for all users. Default: all rules.")
    private Optional<String> principal = Optional.empty();

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var rules = client.admin().access().listRules(principal);
            print(() -> text(rules), () -> AclJson.of(rules));
        }
        return ExitCode.OK;
    }

    private static String text(List<AccessRule> rules) {
        var table = new TextTable("USER", "RULE", "OPERATION", "TYPE", "NAME", "FROM");
        for (var rule : rules) {
            table.row(
                    rule.principal(),
                    rule.allow() ? "allow" : "deny",
                    AclOptions.word(rule.operation()),
                    AclOptions.word(rule.type()),
                    rule.pattern(),
                    rule.host());
        }
        return table.toString();
    }
}
