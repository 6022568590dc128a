package io.weirlog.kafka.migrate;

import io.weirlog.kafka.admin.QuotaMapping;
import io.weirlog.kafka.migrate.SourceAccess.Entry;
import io.weirlog.kafka.migrate.SourceAccess.Limit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Translates Kafka's quotas, each key individually.
final class SourceQuotas {
    private SourceQuotas() {}

    static List<Entry<Limit>> of(Map<ClientQuotaEntity, Map<String, Double>> quotas) {
        var entries = new ArrayList<Entry<Limit>>();
        quotas.forEach((entity, limits) -> limits.forEach((key, value) -> entries.add(entry(entity, key, value))));
        entries.sort(Comparator.comparing(Entry::text));
        return entries;
    }

    private static Entry<Limit> entry(ClientQuotaEntity entity, String key, double value) {
        var number = value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
        var text = text(entity) + " " + key + "=" + number;
        try {
            var limit = new Limit(
                    QuotaMapping.subject(new HashMap<String, @Nullable String>(entity.entries())),
                    QuotaMapping.key(key),
                    QuotaMapping.value(key, value));
            return new Entry<>(text, Optional.of(limit), Optional.empty());
        } catch (ApiException e) {
            return Entry.impossible(text, String.valueOf(e.getMessage()));
        }
    }

    /// Returns text such as "user=ann,client-id=<default>"
    private static String text(ClientQuotaEntity entity) {
        return entity.entries().entrySet().stream()
                .map(part -> part.getKey() + "=" + Objects.requireNonNullElse(part.getValue(), "<default>"))
                .sorted(Comparator.reverseOrder())
                .collect(Collectors.joining(","));
    }
}
