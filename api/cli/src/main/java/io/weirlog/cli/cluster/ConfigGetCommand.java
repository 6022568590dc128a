package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.SettingsDescription.Setting;
import io.weirlog.client.SettingsDescription.Stored;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.KeyRules;
import io.weirlog.v1.ErrorReason;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Gatherers;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "get",
        description = "Show the values that were set at run time. With KEY, show that key on all nodes. With --node"
                + " and no KEY, show all keys of that node.")
final class ConfigGetCommand extends ClientCommand {
    private static final int CONCURRENT_MAX = 16;
    private static final String NOTHING_STORED =
            "nothing is set at run time; name a key or --broker to see the values in effect";
    private static final Columns<Stored> STORED = new Columns<Stored>()
            .column("KEY", "key", Stored::key)
            .jsonIfPresent("node_id", Stored::node)
            .column("VALUE", "value", Stored::value)
            .textOnly(
                    "SET ON",
                    one -> ConfigTarget.text(one.node())
                            + until(one.expiry())
                            + one.ignored()
                                    .map(reason -> "; ignored: " + reason)
                                    .orElse(""))
            .jsonIfPresent("expire_time", Stored::expiry)
            .jsonIfPresent("ignored_reason", Stored::ignored);

    @Parameters(
            paramLabel = "KEY",
            arity = "0..1",
            description =
                    "A configuration key, or the first parts of a key's name, such as logging or" + " topic.defaults.")
    private Optional<String> key = Optional.empty();

    @Mixin
    private final ConfigTarget target = new ConfigTarget();

    private record Row(BrokerId node, Setting setting) {}

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            if (key.isEmpty() && target.node().isEmpty()) {
                var stored = client.settings().describe().stored();
                print(() -> stored.isEmpty() ? NOTHING_STORED : STORED.table(stored), () -> STORED.array(stored));
                return ExitCode.OK;
            }
            var nodes = target.node()
                    .map(List::of)
                    .orElseGet(() -> client.settings().describe().nodes());
            var rows = nodes.stream()
                    .gather(Gatherers.mapConcurrent(CONCURRENT_MAX, node -> rows(client, node)))
                    .flatMap(List::stream)
                    .sorted(Comparator.comparing(row -> row.setting().key()))
                    .toList();
            var name = key.orElse("");
            if (rows.isEmpty() && KeyRules.find(name).isEmpty()) {
                throw new CommandFailed(name + ": " + KeyRules.unknown(name));
            }
            print(
                    () -> rows.isEmpty() ? name + " is not set" : text(rows),
                    () -> Json.array(rows, ConfigGetCommand::json));
        }
        return ExitCode.OK;
    }

    private List<Row> rows(WeirlogClient client, BrokerId node) {
        try {
            return client.settings().ofNode(node).describe().settings().stream()
                    .filter(setting -> key.isEmpty() || (setting.key() + ".").startsWith(key.get() + "."))
                    .map(setting -> new Row(node, setting))
                    .toList();
        } catch (WeirlogException e) {
            if (target.node().isPresent() || e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_BROKER) {
                throw e;
            }
            streams().report(ErrorLines.describe(e));
            return List.of();
        }
    }

    private static String text(List<Row> rows) {
        var table = new TextTable("KEY", "NODE", "VALUE", "FROM", "AT RUN TIME");
        for (var row : rows) {
            var setting = row.setting();
            table.row(
                    setting.key(),
                    row.node(),
                    setting.value()
                            .map(value -> setting.hidden() ? "(hidden)" : value.text())
                            .orElse("-"),
                    setting.value()
                            .map(value -> word(value.source()) + until(value.expiry()))
                            .orElse("not set"),
                    switch (setting.scope()) {
                        case RESTART -> "no";
                        case CLUSTER -> "cluster only";
                        case NODE -> "yes";
                    });
        }
        return table.toString();
    }

    private static JsonObject json(Row row) {
        var setting = row.setting();
        var json = Json.object("key", setting.key());
        json.addProperty("node_id", row.node().value());
        setting.value().ifPresent(value -> {
            if (!setting.hidden()) {
                json.addProperty("value", value.text());
            }
            json.addProperty("source", word(value.source()));
            value.expiry().ifPresent(time -> json.addProperty("expire_time", time.toString()));
        });
        json.addProperty("hidden", setting.hidden());
        json.addProperty("scope", word(setting.scope()));
        return json;
    }

    private static String until(Optional<Instant> expiry) {
        return expiry.map(time -> ", until " + time.truncatedTo(ChronoUnit.SECONDS))
                .orElse("");
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
