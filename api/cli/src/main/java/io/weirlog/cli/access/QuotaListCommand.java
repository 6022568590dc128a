package io.weirlog.cli.access;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.Quota;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.server.config.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "list", description = "List all quotas.")
final class QuotaListCommand extends ClientCommand {
    @Override
    public Integer call() {
        try (var client = bootstrap.client()) {
            var quotas = client.admin().access().listQuotas();
            print(() -> text(quotas), () -> json(quotas));
        }
        return ExitCode.OK;
    }

    private static String text(List<Quota> quotas) {
        var table = new TextTable("SUBJECT", "LIMITS");
        quotas.forEach(quota -> table.row(QuotaSubjectOptions.text(quota.subject()), text(quota.limits())));
        return table.toString();
    }

    /// For people: "9.5 MiB/s written, 100 requests/s".
    static String text(Map<QuotaKey, Double> limits) {
        var texts = new ArrayList<String>();
        new TreeMap<>(limits)
                .forEach((key, limit) -> texts.add(
                        switch (key) {
                            case BYTES_WRITTEN_PER_SECOND -> Units.showSize(limit.longValue()) + "/s written";
                            case BYTES_READ_PER_SECOND -> Units.showSize(limit.longValue()) + "/s read";
                            case REQUESTS_PER_SECOND -> plain(limit) + " requests/s";
                            case PARTITIONS_CREATED_PER_MINUTE -> plain(limit) + " partitions/min";
                        }));
        return String.join(", ", texts);
    }

    private static String plain(double limit) {
        return limit == Math.rint(limit) ? Quantities.number((long) limit) : Double.toString(limit);
    }

    private static JsonArray json(List<Quota> quotas) {
        return Json.array(quotas, quota -> {
            var json = new JsonObject();
            add(json, "user", quota.subject().user());
            add(json, "client_id", quota.subject().clientId());
            json.add("limits", json(quota.limits()));
            return json;
        });
    }

    private static void add(JsonObject json, String key, Optional<QuotaSubject.Part> part) {
        part.ifPresent(known -> known.name()
                .ifPresentOrElse(name -> json.addProperty(key, name), () -> json.addProperty("default_" + key, true)));
    }

    static JsonObject json(Map<QuotaKey, Double> limits) {
        var json = new JsonObject();
        new TreeMap<>(limits)
                .forEach((key, limit) -> json.addProperty(key.name().toLowerCase(Locale.ROOT), limit));
        return json;
    }
}
