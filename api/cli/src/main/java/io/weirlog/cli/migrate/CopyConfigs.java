package io.weirlog.cli.migrate;

import io.weirlog.client.TopicConfig;
import io.weirlog.kafka.migrate.ConfigNames;
import io.weirlog.kafka.migrate.SourceTopic;
import io.weirlog.mirror.core.FollowedConfigs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides the configs of a copy. They follow Kafka, unless a user has set them with `-c` or on the copy. Makes no
/// calls.
final class CopyConfigs {
    /// A larger value of these keeps more records, and -1 keeps all.
    private static final Set<String> RETENTIONS = Set.of(
            ConfigNames.RETENTION_MS,
            ConfigNames.RETENTION_BYTES,
            ConfigNames.DELETE_RETENTION_MS,
            ConfigNames.MIN_COMPACTION_LAG_MS);

    private final String source;
    private final Map<String, String> given;
    private final Consumer<String> notes;
    /// Kafka's values, as near as the cluster can store them.
    private final Map<String, String> wanted;
    /// A sentence for each wanted value that is not Kafka's.
    private final Map<String, String> adaptations;

    /// @param changes the configs to set
    record Result(Map<String, String> changes, Proof proof) {}

    /// @param given the values of `-c`
    /// @param inSyncMax the highest `min.insync.replicas` that the copy can have
    /// @param tiered whether the copy takes the original's configs for the archive
    CopyConfigs(
            SourceTopic original, Map<String, String> given, long inSyncMax, boolean tiered, Consumer<String> notes) {
        this.source = original.id();
        this.given = new TreeMap<>(given);
        this.notes = notes;
        this.wanted = new TreeMap<>(original.configs());
        this.adaptations = new TreeMap<>(original.changes());
        if (tiered) {
            wanted.putAll(original.tiering());
        } else if (!original.tiering().isEmpty()) {
            notes.accept("it is tiered in Kafka, but this cluster has no archive, so all of it stays on the disks");
        }
        wanted.keySet().removeIf(key -> !ConfigNames.exists(key));
        for (var own : List.of(ConfigNames.IMPORTING, ConfigNames.MIGRATION)) {
            wanted.remove(own);
            this.given.remove(own);
        }
        if (original.inSyncReplicasMin() > inSyncMax) {
            var key = ConfigNames.MIN_INSYNC_REPLICAS;
            wanted.put(key, Long.toString(inSyncMax));
            adaptations.put(key, key + " becomes " + inSyncMax + ", the replication factor of the copy");
        }
    }

    Result ofNewCopy() {
        return result(Map.of(), Proof.begun(source), given.keySet());
    }

    Result ofCopy(List<TopicConfig> configs, Optional<Proof> proof) throws MigrationFailed {
        var chosen = new TreeSet<>(given.keySet());
        proof.ifPresent(known -> chosen.addAll(known.chosen()));
        for (var config : configs) {
            var key = config.key();
            var inKafka = wanted.get(key);
            if (inKafka == null || given.containsKey(key) || inKafka.equals(config.value())) {
                continue;
            }
            if (chosen.contains(key) || (config.overridden() && isChosen(config, inKafka, proof))) {
                chosen.add(key);
                notes.accept(key + " stays " + config.value() + ", although Kafka has " + inKafka + "; -c changes it");
            }
        }
        var present = configs.stream().collect(Collectors.toMap(TopicConfig::key, TopicConfig::value));
        return result(present, proof.orElse(Proof.begun(source)), chosen);
    }

    /// Without a proof it is unknown which side has changed, so the value that keeps more records wins.
    private static boolean isChosen(TopicConfig config, String inKafka, Optional<Proof> proof) throws MigrationFailed {
        var key = config.key();
        if (proof.isPresent()) {
            return !config.value().equals(proof.get().carried().get(key));
        }
        if (key.equals(ConfigNames.CLEANUP_POLICY)
                && !Stream.of(config.value().split(",", -1)).map(String::strip).allMatch(inKafka::contains)) {
            throw new MigrationFailed(
                    key + " is " + inKafka + " in Kafka and " + config.value() + " in the copy: choose one with -c");
        }
        return !RETENTIONS.contains(key) || FollowedConfigs.limit(config.value()) > FollowedConfigs.limit(inKafka);
    }

    private Result result(Map<String, String> present, Proof proof, Set<String> chosen) {
        var carried = new TreeMap<>(wanted);
        carried.keySet().removeAll(chosen);
        var all = new TreeMap<>(present);
        all.putAll(carried);
        all.putAll(given);
        FollowedConfigs.fitLocalRetention(carried, all);
        var changes = new TreeMap<>(carried);
        changes.entrySet()
                .removeIf(one ->
                        !present.containsKey(one.getKey()) && ConfigNames.isDefaultLevel(one.getKey(), one.getValue()));
        changes.putAll(given);
        changes.entrySet().removeAll(present.entrySet());
        changes.forEach((key, value) -> {
            if (carried.containsKey(key) && adaptations.containsKey(key)) {
                notes.accept(adaptations.get(key));
            } else if (present.containsKey(key)) {
                notes.accept(key + " changes from " + present.get(key) + " to " + value);
            }
        });
        if (proof.carried().containsKey(ConfigNames.REMOTE_STORAGE_ENABLE)
                && !wanted.containsKey(ConfigNames.REMOTE_STORAGE_ENABLE)) {
            notes.accept(
                    "it is no longer tiered in Kafka. The copy stays tiered, because only the archive may have some records");
        }
        return new Result(changes, proof.withConfigs(carried, chosen));
    }
}
