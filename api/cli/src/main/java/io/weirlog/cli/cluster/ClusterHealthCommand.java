package io.weirlog.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.client.ClusterHealth;
import io.weirlog.client.HealthProblem;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(
        name = "health",
        description = "List the cluster's problems. Exits with 1 if there are any.",
        exitCodeList = {"0:healthy", "1:problems found, or no broker reachable", "2:invalid usage"})
final class ClusterHealthCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var health = client.admin().health();
            var problems = health.problems();
            if (!output.json()) {
                health.notices().forEach(notice -> streams().err().println("notice: " + notice));
            }
            print(() -> text(problems), () -> json(health));
            return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private static String text(List<HealthProblem> problems) {
        return problems.isEmpty()
                ? "healthy"
                : problems.stream().map(HealthProblem::message).collect(Collectors.joining(System.lineSeparator()));
    }

    private static JsonObject json(ClusterHealth health) {
        var problems = health.problems();
        var json = new JsonObject();
        json.addProperty("healthy", problems.isEmpty());
        var array = new JsonArray();
        problems.forEach(problem -> {
            var entry = new JsonObject();
            entry.addProperty("kind", problem.kind());
            entry.addProperty("count", problem.count());
            // The first line says what is wrong, the others more of some of the brokers or partitions.
            var lines = problem.message().lines().map(String::strip).toList();
            entry.addProperty("message", lines.isEmpty() ? "" : lines.getFirst());
            var details = new JsonArray();
            lines.stream().skip(1).forEach(details::add);
            entry.add("details", details);
            array.add(entry);
        });
        json.add("problems", array);
        json.add("notices", Json.strings(health.notices()));
        return json;
    }
}
