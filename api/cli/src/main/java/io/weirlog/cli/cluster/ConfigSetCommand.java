package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Plans;
import io.weirlog.client.SettingsDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.RetiredKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.config.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "set",
        description =
                "Set keys at run time. The values are stored in the metadata, and override the nodes' own configuration."
                        + " If a value would erase entries of the trash, the command asks for confirmation.")
final class ConfigSetCommand extends ClientCommand {
    @Parameters(
            paramLabel = "KEY=VALUE",
            arity = "1..*",
            description = "A key and its value, such as logging.level=debug. If you give several keys, either all of"
                    + " them are set or none.")
    private List<String> pairs = List.of();

    @Mixin
    private final ConfigTarget target = new ConfigTarget();

    @Option(
            names = "--for",
            paramLabel = "TIME",
            description = "Return to the previous values after this time, such as 10m.")
    private Optional<Duration> time = Optional.empty();

    @Option(names = "--dry-run", description = "Only check the values, and show what would change.")
    private boolean dryRun;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailed {
        var values = values();
        try (var client = bootstrap.client()) {
            var request = target.request().putAllSet(values);
            time.ifPresent(limit -> request.setTtl(ProtoTimes.duration(limit.toMillis())));
            var change = new SettingChange(new Plans(client.calls(), streams()), request.build());
            var notices = dryRun ? change.check() : change.make(confirmation);
            var effects = dryRun ? change.planned().map(List::of).orElse(notices) : notices;
            var json = new JsonObject();
            values.forEach(json::addProperty);
            var result = Json.object(dryRun ? "valid" : "set", json);
            if (!notices.isEmpty()) {
                result.add("notices", Json.strings(notices));
            }
            print(() -> text(values, effects, client), () -> result);
        }
        return ExitCode.OK;
    }

    /// Also accepts `KEY VALUE`, as rpk does.
    private Map<String, String> values() {
        if (pairs.size() == 2 && pairs.stream().noneMatch(word -> word.contains("="))) {
            return Map.of(pairs.getFirst(), pairs.getLast());
        }
        var values = new TreeMap<String, String>();
        for (var pair : pairs) {
            var parts = pair.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("'" + pair + "' is not KEY=VALUE");
            }
            if (values.put(parts[0], parts[1]) != null) {
                throw new IllegalArgumentException(parts[0] + " is given twice");
            }
        }
        return values;
    }

    private String text(Map<String, String> values, List<String> notices, WeirlogClient client) {
        var lines = new ArrayList<String>();
        var limit = time.map(one -> ", for " + Units.showDuration(one)).orElse("");
        values.forEach((key, value) -> {
            if (!RetiredKeys.contains(key)) {
                lines.add((dryRun ? "would set " : "set ") + key + "=" + value + " on "
                        + ConfigTarget.text(target.node()) + limit);
            }
        });
        var all = client.settings().describe().stored();
        lines.addAll(notices);
        for (var stored : all) {
            if (overrides(stored, values)) {
                lines.add(
                        stored.key() + "=" + stored.value() + " overrides this on " + ConfigTarget.text(stored.node()));
            }
        }
        return String.join("\n", lines);
    }

    private boolean overrides(SettingsDescription.Stored stored, Map<String, String> values) {
        if (stored.key().equals(StorageKeys.LEADER_THROTTLED_RATE.name())
                && values.containsKey(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND.name())) {
            return target.node().isEmpty()
                    || stored.node().isEmpty()
                    || stored.node().equals(target.node());
        }
        return values.containsKey(stored.key())
                && target.node().isEmpty()
                && stored.node().isPresent();
    }
}
