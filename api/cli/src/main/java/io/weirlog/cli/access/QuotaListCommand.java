package io.weirlog.cli.access;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.CapacityQuota;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.Quota;
import io.weirlog.client.QuotaSubject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(
        name = "list",
        description = "List all quotas, and show how many connections, partitions and stored bytes" + " are in use.")
final class QuotaListCommand extends ClientCommand {
    /// @param subject the subject as text
    /// @param fields the subject as JSON fields
    private record Row(String subject, JsonObject fields, QuotaLimits limits) {}

    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var access = client.admin().access();
            var rows = rows(access.listQuotas(), access.listRequestPercentages(), access.listCapacityQuotas());
            print(() -> text(rows), () -> Json.array(rows, QuotaListCommand::json));
        }
        return ExitCode.OK;
    }

    /// A user with rates and a limit on connections has one row.
    private static List<Row> rows(
            List<Quota> rates, Map<QuotaSubject, Double> percentages, List<CapacityQuota> capacities) {
        var rest = new LinkedHashMap<CapacitySubject, CapacityQuota>();
        capacities.forEach(quota -> rest.put(quota.subject(), quota));
        var rows = new ArrayList<Row>();
        for (var quota : rates) {
            var capacity = QuotaSubjectOptions.user(quota.subject()).map(rest::remove);
            var fields = new JsonObject();
            add(fields, "user", quota.subject().user());
            add(fields, "client_id", quota.subject().clientId());
            var limits = new QuotaLimits(
                    quota.limits(),
                    capacity.map(CapacityQuota::limits).orElse(Map.of()),
                    capacity.map(CapacityQuota::used).orElse(Map.of()),
                    Optional.ofNullable(percentages.get(quota.subject())));
            rows.add(new Row(QuotaSubjectOptions.text(quota.subject()), fields, limits));
        }
        rest.values().forEach(quota -> rows.add(row(quota)));
        return rows;
    }

    private static Row row(CapacityQuota quota) {
        var fields = new JsonObject();
        switch (quota.subject()) {
            case CapacitySubject.DefaultUser() -> fields.addProperty("default_user", true);
            case CapacitySubject.User(var name) -> fields.addProperty("user", name);
            case CapacitySubject.Topics(var prefix) -> fields.addProperty("topic_prefix", prefix);
        }
        quota.owner().ifPresent(owner -> fields.addProperty("owner", owner));
        return new Row(
                QuotaSubjectOptions.text(quota.subject(), quota.owner()),
                fields,
                new QuotaLimits(Map.of(), quota.limits(), quota.used()));
    }

    private static void add(JsonObject json, String key, Optional<QuotaSubject.Part> part) {
        part.ifPresent(known -> known.name()
                .ifPresentOrElse(name -> json.addProperty(key, name), () -> json.addProperty("default_" + key, true)));
    }

    private static String text(List<Row> rows) {
        var table = new TextTable("SUBJECT", "LIMITS");
        rows.forEach(row -> table.row(row.subject(), row.limits().text()));
        return table.toString();
    }

    private static JsonObject json(Row row) {
        var json = row.fields().deepCopy();
        json.add("limits", row.limits().json());
        if (!row.limits().used().isEmpty()) {
            json.add("used", row.limits().usedJson());
        }
        return json;
    }
}
