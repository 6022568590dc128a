package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.client.FeatureUpgrade;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "upgrade",
        description = "Raise the feature level once all nodes run a newer version. This cannot be undone.")
final class ClusterUpgradeCommand extends ClientCommand {
    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            defaultValue = "0",
            description = "The target feature level; default: the highest that all nodes support.")
    private int level;

    @Option(names = "--dry-run", description = "Only check whether the upgrade is possible, and list what it changes.")
    private boolean dryRun;

    @Option(
            names = "--hold",
            paramLabel = "QUEUE",
            description = "Let this queue hold its topics, although its oldest job is past half of their retention; may"
                    + " be repeated.")
    private Set<String> holding = new TreeSet<>();

    @Option(
            names = "--no-hold",
            paramLabel = "QUEUE",
            description = "Give this queue no hold, so that its jobs still expire; may be repeated.")
    private Set<String> notHolding = new TreeSet<>();

    @Override
    public Integer call() throws CommandFailed {
        var wanted = level == 0 ? OptionalInt.empty() : OptionalInt.of(level);
        var holds = queueHolds();
        try (var client = bootstrap.client()) {
            var plan = UpgradePlan.of(client.admin(), wanted, holds);
            if (!plan.check().refusals().isEmpty()) {
                streams().err().print(plan.text());
                throw new CommandFailed(String.join("; ", plan.check().refusals()));
            }
            var possible = plan.check().upgrade();
            if (dryRun || (possible.level() == possible.before() && notHolding.isEmpty())) {
                print(plan, plan.text(), possible);
                return ExitCode.OK;
            }
            if (!confirmation.isGiven()) {
                streams().err().print(plan.text());
            }
            confirmation.require(
                    streams(),
                    "raise the feature level from %d to %d? Older versions can then no longer join"
                            .formatted(possible.before(), possible.level()),
                    "changed");
            print(plan, "", client.admin().upgradeCluster(OptionalInt.of(possible.level()), false, holds));
        }
        return ExitCode.OK;
    }

    private Map<String, Boolean> queueHolds() throws CommandFailed {
        var holds = new TreeMap<String, Boolean>();
        holding.forEach(queue -> holds.put(queue, true));
        for (var queue : notHolding) {
            if (holds.put(queue, false) != null) {
                throw new CommandFailed("give queue " + queue + " either --hold or --no-hold");
            }
        }
        return holds;
    }

    private void print(UpgradePlan plan, String before, FeatureUpgrade upgrade) {
        print(() -> before + text(upgrade), () -> {
            var json = new JsonObject();
            json.addProperty("feature_level_before", upgrade.before());
            json.addProperty("feature_level", upgrade.level());
            json.addProperty("dry_run", dryRun);
            plan.addTo(json);
            return json;
        });
    }

    private String text(FeatureUpgrade upgrade) {
        if (upgrade.before() == upgrade.level()) {
            return "the cluster works at feature level " + upgrade.level()
                    + (level == 0 ? " already, the highest that all nodes support" : " already");
        }
        return (dryRun ? "the feature level could be raised from %d to %d" : "raised the feature level from %d to %d")
                .formatted(upgrade.before(), upgrade.level());
    }
}
