package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.client.FeatureUpgrade;
import java.util.OptionalInt;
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

    @Override
    public Integer call() throws CommandFailed {
        var wanted = level == 0 ? OptionalInt.empty() : OptionalInt.of(level);
        try (var client = bootstrap.client()) {
            var plan = UpgradePlan.of(client.admin(), wanted);
            if (!plan.check().refusals().isEmpty()) {
                streams().err().print(plan.text());
                throw new CommandFailed(String.join("; ", plan.check().refusals()));
            }
            var possible = plan.check().upgrade();
            if (dryRun || possible.level() == possible.before()) {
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
            print(plan, "", client.admin().upgradeCluster(OptionalInt.of(possible.level()), false));
        }
        return ExitCode.OK;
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
