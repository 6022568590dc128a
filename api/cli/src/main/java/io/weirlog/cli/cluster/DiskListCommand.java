package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.DiskDescription;
import io.weirlog.server.config.Units;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(
        name = "list",
        description = "List the data directories of the brokers in service, and the replicas that are"
                + " moving between directories.")
final class DiskListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var disks = client.disks().list();
            print(() -> text(disks), () -> Json.array(disks, DiskListCommand::json));
        }
        return ExitCode.OK;
    }

    static String text(List<DiskDescription> disks) {
        var table = new TextTable("BROKER", "DIRECTORY", "STATE", "REPLICAS", "SIZE", "FREE");
        var moves = new StringBuilder();
        for (var disk : disks) {
            // A directory without an id is unreadable, or its broker is too old to report replicas and sizes.
            boolean counted = !disk.id().isEmpty();
            table.row(
                    disk.broker(),
                    disk.path(),
                    state(disk),
                    counted ? disk.replicas() : "-",
                    counted ? Units.showSize(disk.replicaBytes()) : "-",
                    Units.showSize(disk.usableBytes()));
            disk.moves().stream()
                    .filter(move -> move.target().isPresent() || move.problem().isPresent())
                    .forEach(move -> moves.append("%nbroker %s: %s".formatted(disk.broker(), text(move))));
        }
        return table.toString() + moves;
    }

    static String text(DiskDescription.Move move) {
        return move.partition()
                + move.problem()
                        .map(problem -> " cannot move yet: " + problem)
                        .or(() -> move.target()
                                .map(target ->
                                        " moves to " + target + ", " + Units.showSize(move.copiedBytes()) + " copied"))
                        .orElse(" waits");
    }

    static boolean isEvacuated(DiskDescription disk) {
        return disk.evacuating() && disk.replicas() == 0 && disk.moves().isEmpty();
    }

    private static String state(DiskDescription disk) {
        if (disk.failure().isPresent()) {
            return "offline";
        }
        if (disk.evacuating()) {
            return isEvacuated(disk) ? "evacuated" : "evacuating";
        }
        return disk.cordoned() ? "cordoned" : "in service";
    }

    static JsonObject json(DiskDescription disk) {
        var json = new JsonObject();
        json.addProperty("broker_id", disk.broker().value());
        json.addProperty("path", disk.path());
        json.addProperty("directory_id", disk.id());
        json.addProperty("state", state(disk));
        disk.failure().ifPresent(failure -> json.addProperty("failure", failure));
        json.addProperty("replicas", disk.replicas());
        json.addProperty("replica_bytes", disk.replicaBytes());
        json.addProperty("usable_bytes", disk.usableBytes());
        json.addProperty("total_bytes", disk.totalBytes());
        json.add("moves", Json.array(disk.moves(), move -> {
            var one = Json.partition(move.partition());
            move.target().ifPresent(target -> one.addProperty("target_path", target));
            one.addProperty("copied_bytes", move.copiedBytes());
            move.problem().ifPresent(problem -> one.addProperty("problem", problem));
            return one;
        }));
        return json;
    }
}
