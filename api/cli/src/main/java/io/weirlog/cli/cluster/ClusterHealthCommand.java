package io.weirlog.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Admin;
import io.weirlog.client.ClusterHealth;
import io.weirlog.client.HealthProblem;
import io.weirlog.common.SafeText;
import io.weirlog.v1.ProductionCheck;
import io.weirlog.v1.ProductionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

@Command(
        name = "health",
        description = "List the cluster's problems. Exits with 1 if there are any.",
        exitCodeList = {"0:healthy", "1:problems found, or no broker reachable", "2:invalid usage"})
final class ClusterHealthCommand extends ClientCommand {
    @Option(
            names = "--production",
            description = "Also run the production checklist, which connects to each address that the brokers"
                    + " advertise. The cluster then counts as healthy only if every check passes.")
    private boolean production;

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var health = client.admin().health();
            var problems = health.problems();
            if (!output.json()) {
                health.notices().forEach(this::notice);
            }
            if (production) {
                var checks = new ArrayList<>(client.admin().checkProduction());
                checks.add(AddressCheck.run(bootstrap, client.admin()).check());
                return printChecklist(health, checks);
            }
            print(() -> text(problems), () -> json(health));
            if (problems.isEmpty() && !output.json() && streams().isInteractive()) {
                noticeWrongAddresses(client.admin());
            }
            return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    /// Only a person gets this check, because it can take seconds, and scripts call the command in loops.
    private void noticeWrongAddresses(Admin admin) {
        streams().out().flush();
        AddressCheck.run(bootstrap, admin).notice().ifPresent(this::notice);
    }

    private void notice(String text) {
        streams().err().println("notice: " + SafeText.ofLines(text));
    }

    private int printChecklist(ClusterHealth health, List<ProductionCheck> checks) {
        boolean ready = health.problems().isEmpty()
                && checks.stream().allMatch(check -> check.getStatus() == ProductionStatus.PRODUCTION_STATUS_PASS);
        var lines = new ArrayList<>(List.of(text(health.problems()), ""));
        var entries = new JsonArray();
        for (var check : checks) {
            lines.add("%-8s %s: %s".formatted(status(check), check.getName(), check.getMessage()));
            if (!check.getRemedy().isEmpty()) {
                lines.add("         " + check.getRemedy());
            }
            check.getNoticesList().forEach(text -> lines.add("notice   " + check.getName() + ": " + text));
            var entry = new JsonObject();
            entry.addProperty("name", check.getName());
            entry.addProperty("status", status(check));
            entry.addProperty("message", check.getMessage());
            entry.addProperty("remedy", check.getRemedy());
            entry.add("notices", Json.strings(check.getNoticesList()));
            entries.add(entry);
        }
        lines.addAll(List.of("", ready ? "ready for production" : "not ready for production"));
        var json = json(health);
        json.addProperty("production_ready", ready);
        json.add("production_checks", entries);
        print(() -> String.join(System.lineSeparator(), lines), () -> json);
        return ready ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static String status(ProductionCheck check) {
        return switch (check.getStatus()) {
            case PRODUCTION_STATUS_PASS -> "pass";
            case PRODUCTION_STATUS_FAIL -> "fail";
            case PRODUCTION_STATUS_UNKNOWN, PRODUCTION_STATUS_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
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
            // The first line states the problem. The other lines give details about brokers or partitions.
            var lines = problem.message().lines().map(String::strip).toList();
            entry.addProperty("message", lines.isEmpty() ? "" : lines.getFirst());
            entry.add("details", Json.strings(lines.stream().skip(1).toList()));
            array.add(entry);
        });
        json.add("problems", array);
        json.add("notices", Json.strings(health.notices()));
        return json;
    }
}
