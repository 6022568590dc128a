package io.weirlog.cli.access;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.AccessExplanation;
import io.weirlog.client.AccessRule;
import io.weirlog.common.SafeText;
import java.util.ArrayList;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

@Command(
        name = "explain",
        description =
                "Show whether an operation is allowed for a user, which rule or role decides, and how to allow it.")
final class AclExplainCommand extends ClientCommand {
    @Mixin
    private final AclOptions options = new AclOptions();

    @Override
    public Integer call() throws CommandFailed {
        var asked = options.rules(true);
        if (asked.size() != 1) {
            throw new CommandFailed("specify exactly one operation, such as --write orders");
        }
        var rule = asked.getFirst();
        if (rule.prefix()) {
            throw new CommandFailed("specify one name, not the prefix " + rule.resource());
        }
        try (var client = bootstrap.client()) {
            var host = Optional.of(rule.host()).filter(address -> !address.equals(AccessRule.ANY));
            var explained = client.admin()
                    .access()
                    .explain(rule.principal(), options.roles(), host, rule.operation(), rule.type(), rule.resource());
            print(() -> text(explained, rule.principal()), () -> json(explained));
        }
        return ExitCode.OK;
    }

    private static String text(AccessExplanation explained, String principal) {
        var lines = new ArrayList<String>();
        if (explained.allowed()) {
            lines.add("allowed: "
                    + explained
                            .decidedBy()
                            .map(AccessRule::toString)
                            .orElseGet(() -> principal + " is a super user (auth.super.users)"));
        } else if (explained.denials().isEmpty() && explained.missing().isEmpty()) {
            lines.add("denied: no rule can allow it, only auth.super.users");
        } else if (explained.denials().isEmpty()) {
            lines.add("denied: no rule allows it");
        }
        explained.denials().forEach(rule -> lines.add("denied: " + rule));
        explained
                .elsewhere()
                .forEach(rule -> lines.add((rule.allow() ? "allowed" : "denied") + " from another host: " + rule));
        if (!explained.denials().isEmpty() || explained.missing().isPresent()) {
            lines.add("to allow it:");
            var commands = new ArrayList<String>();
            explained.denials().forEach(rule -> commands.addAll(AclOptions.command("remove", rule)));
            explained.missing().ifPresent(rule -> commands.addAll(AclOptions.command("add", rule)));
            commands.forEach(command -> lines.add("  " + command));
        }
        return String.join(
                System.lineSeparator(), lines.stream().map(SafeText::of).toList());
    }

    private static JsonObject json(AccessExplanation explained) {
        var json = new JsonObject();
        json.addProperty("allowed", explained.allowed());
        explained.decidedBy().ifPresent(rule -> json.add("decided_by", AclJson.of(rule)));
        json.add("denials", AclJson.of(explained.denials()));
        explained.missing().ifPresent(rule -> json.add("missing", AclJson.of(rule)));
        json.add("elsewhere", AclJson.of(explained.elsewhere()));
        return json;
    }
}
