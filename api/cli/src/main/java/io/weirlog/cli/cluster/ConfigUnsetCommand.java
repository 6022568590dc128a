package io.weirlog.cli.cluster;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.client.SettingsDescription;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "unset",
        description =
                "Remove the permanent and temporary values that were set at run time, so that the values they overrode apply again.")
final class ConfigUnsetCommand extends ClientCommand {
    @Parameters(paramLabel = "KEY", arity = "1..*", description = "A configuration key, such as logging.level.")
    private List<String> keys = List.of();

    @Mixin
    private final ConfigTarget target = new ConfigTarget();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var stored = client.settings().describe().stored();
            var request = target.request().addAllUnset(keys).build();
            var notices = new SettingChange(new Plans(client.calls(), streams()), request).make(confirmation);
            print(() -> text(stored, notices), () -> Json.object("unset", Json.strings(keys)));
        }
        return ExitCode.OK;
    }

    private String text(List<SettingsDescription.Stored> before, List<String> notices) {
        var lines = new ArrayList<String>();
        for (var key : keys) {
            var nodes = before.stream()
                    .filter(one -> one.key().equals(key))
                    .map(SettingsDescription.Stored::node)
                    .distinct()
                    .toList();
            lines.add((nodes.contains(target.node()) ? "unset " + key : key + " was not set") + " on "
                    + ConfigTarget.text(target.node()));
            nodes.stream()
                    .filter(node -> !node.equals(target.node()))
                    .forEach(node -> lines.add(key + " is still set on " + ConfigTarget.text(node)));
        }
        lines.addAll(notices);
        return String.join("\n", lines);
    }
}
