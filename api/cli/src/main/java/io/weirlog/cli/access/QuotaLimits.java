package io.weirlog.cli.access;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.QuotaKey;
import io.weirlog.server.config.Units;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;

/// The limits of one subject, formatted as text or JSON.
///
/// @param used the current usage of each capacity limit, where known
/// @param requestPercentage Kafka's quota of that name
record QuotaLimits(
        Map<QuotaKey, Double> rates,
        Map<CapacityKey, Long> capacity,
        Map<CapacityKey, Long> used,
        Optional<Double> requestPercentage) {
    static final QuotaLimits NONE = new QuotaLimits(Map.of(), Map.of(), Map.of());

    QuotaLimits(Map<QuotaKey, Double> rates, Map<CapacityKey, Long> capacity, Map<CapacityKey, Long> used) {
        this(rates, capacity, used, Optional.empty());
    }

    /// Returns "9.5 MiB/s written, 3 of 100 connections".
    String text() {
        var texts = new ArrayList<String>();
        new TreeMap<>(rates)
                .forEach((key, limit) -> texts.add(
                        switch (key) {
                            case BYTES_WRITTEN_PER_SECOND -> Units.showSize(limit.longValue()) + "/s written";
                            case BYTES_READ_PER_SECOND -> Units.showSize(limit.longValue()) + "/s read";
                            case REQUESTS_PER_SECOND -> plain(limit) + " requests/s";
                            case PARTITIONS_CREATED_PER_MINUTE -> plain(limit) + " partitions/min";
                        }));
        new TreeMap<>(capacity)
                .forEach((key, limit) -> texts.add(
                        switch (key) {
                            case CONNECTIONS ->
                                share(key, limit, Quantities::number) + (limit == 1 ? " connection" : " connections");
                            case PARTITIONS ->
                                share(key, limit, Quantities::number) + (limit == 1 ? " partition" : " partitions");
                            case STORED_BYTES -> share(key, limit, Units::showSize) + " stored";
                            case SCHEMA_BYTES -> share(key, limit, Units::showSize) + " of schemas";
                        }));
        requestPercentage.ifPresent(percent -> texts.add("request_percentage " + plain(percent) + " (no effect)"));
        return String.join(", ", texts);
    }

    /// Returns the options of `quota set` that give these limits, without their dashes.
    Map<String, Object> options() {
        var options = new TreeMap<String, Object>();
        rates.forEach((key, limit) -> {
            Object count = limit == Math.rint(limit) ? (Object) limit.longValue() : limit;
            switch (key) {
                case BYTES_WRITTEN_PER_SECOND -> options.put("write", Units.showBytes(limit.longValue()));
                case BYTES_READ_PER_SECOND -> options.put("read", Units.showBytes(limit.longValue()));
                case REQUESTS_PER_SECOND -> options.put("requests", count);
                case PARTITIONS_CREATED_PER_MINUTE -> options.put("partitions", count);
            }
        });
        capacity.forEach((key, limit) -> {
            switch (key) {
                case CONNECTIONS -> options.put("connections", limit);
                case PARTITIONS -> options.put("partitions", limit);
                case STORED_BYTES -> options.put("stored", Units.showBytes(limit));
                case SCHEMA_BYTES -> options.put("schemas", Units.showBytes(limit));
            }
        });
        return options;
    }

    private String share(CapacityKey key, long limit, LongFunction<String> show) {
        var use = used.get(key);
        return (use == null ? "" : show.apply(use) + " of ") + show.apply(limit);
    }

    private static String plain(double limit) {
        return limit == Math.rint(limit) ? Quantities.number((long) limit) : Double.toString(limit);
    }

    JsonObject json() {
        var json = add(add(new JsonObject(), rates), capacity);
        requestPercentage.ifPresent(percent -> json.addProperty("request_percentage", percent));
        return json;
    }

    JsonObject usedJson() {
        return add(new JsonObject(), used);
    }

    private static <K extends Enum<K>> JsonObject add(JsonObject json, Map<K, ? extends Number> values) {
        new TreeMap<K, Number>(values)
                .forEach((key, value) -> json.addProperty(key.name().toLowerCase(Locale.ROOT), value));
        return json;
    }
}
