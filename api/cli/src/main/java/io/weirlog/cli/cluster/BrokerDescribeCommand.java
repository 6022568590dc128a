package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Converters;
import io.weirlog.cli.support.Json;
import io.weirlog.client.BrokerDescription;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StopCheck;
import io.weirlog.common.BrokerId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "describe", description = "Show a broker, and whether it is safe to stop.")
final class BrokerDescribeCommand extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The broker's node.id.")
    private int id;

    @Override
    public Integer call() throws CommandFailed {
        try (var client = bootstrap.client()) {
            var check = client.admin().checkStop(Converters.brokerId(id));
            var broker = client.admin().describeCluster().brokers().stream()
                    .filter(one -> one.id().value() == id)
                    .findFirst()
                    .orElseThrow(() -> new CommandFailed("there is no broker " + id));
            var cordoned = client.disks().cordonedBrokers();
            print(() -> text(broker, cordoned, check), () -> json(broker, cordoned, check));
        }
        return ExitCode.OK;
    }

    private static String text(BrokerDescription broker, Set<BrokerId> cordoned, StopCheck check) {
        return BrokerOutput.columns(cordoned).table(List.of(broker))
                + System.lineSeparator()
                + System.lineSeparator()
                + verdict(check);
    }

    static String verdict(StopCheck check) {
        if (check.safe()) {
            return "it can be stopped now";
        }
        var lines = new StringBuilder("it should not be stopped now:");
        named(lines, "these partitions would go offline: ", check.unavailable());
        named(lines, "these partitions would fall below min.insync.replicas: ", check.underMinInSync());
        if (check.unavailable().isEmpty() && check.underMinInSync().isEmpty()) {
            lines.append(System.lineSeparator())
                    .append("  the controller quorum would lose its majority: see weirlog controller list");
        }
        return lines.toString();
    }

    private static void named(StringBuilder lines, String what, List<PartitionRef> partitions) {
        if (!partitions.isEmpty()) {
            lines.append(System.lineSeparator())
                    .append("  ")
                    .append(what)
                    .append(partitions.stream().map(PartitionRef::toString).collect(Collectors.joining(", ")));
        }
    }

    private static JsonObject json(BrokerDescription broker, Set<BrokerId> cordoned, StopCheck check) {
        var json = BrokerOutput.columns(cordoned).object(broker);
        json.addProperty("can_stop", check.safe());
        json.add("unavailable", Json.strings(check.unavailable()));
        json.add("under_min_in_sync", Json.strings(check.underMinInSync()));
        json.addProperty("leaderships_to_move", check.leadershipsToMove());
        return json;
    }
}
