package io.weirlog.cli.bench;

import com.google.gson.JsonObject;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.TopicConfig;
import io.weirlog.client.TopicDescription;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The conditions of a benchmark, without which its figures cannot be compared.
///
/// @param producer empty if nothing was written
record BenchSetup(TopicDescription topic, long recordBytes, Optional<ProducerOptions> producer) {
    /// Returns the same facts as [#json], in one line that ends with a line break.
    String line() {
        return json().entrySet().stream()
                .map(fact ->
                        fact.getKey().replace('_', ' ') + " " + fact.getValue().getAsString())
                .collect(Collectors.joining(", ", "", System.lineSeparator()));
    }

    JsonObject json() {
        var json = new JsonObject();
        json.addProperty("record_bytes", recordBytes);
        json.addProperty("partitions", topic.partitions().size());
        json.addProperty("replicas", topic.partitions().getFirst().replicas().size());
        // A user without DESCRIBE_CONFIGS may get no configs.
        json.addProperty(
                "durability",
                topic.configs().stream()
                        .filter(config -> config.key().equals("durability"))
                        .map(TopicConfig::value)
                        .findFirst()
                        .orElse("unknown"));
        producer.ifPresent(options -> {
            json.addProperty("acks", options.acks().name().toLowerCase(Locale.ROOT));
            json.addProperty("compression", options.compression().name().toLowerCase(Locale.ROOT));
        });
        return json;
    }
}
