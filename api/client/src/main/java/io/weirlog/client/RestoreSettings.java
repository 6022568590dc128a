package io.weirlog.client;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// The settings of [Backups#restore]. Everything but [#DEFAULT] needs feature level 4.
///
/// @param time selects the last checkpoint at or before this time, even for a topic that still exists
/// @param configs the topic configs to override in each restored topic
/// @param acceptLoss whether a topic is restored without the records of missing and damaged objects
/// @param skipReading whether the objects are only listed, which misses damage inside them
/// @param newerHeads whether the uploads after another cluster's last checkpoint are included
/// @param withoutSchemas whether the schema registry of another cluster is left out
public record RestoreSettings(
        Optional<Instant> time,
        Map<String, String> configs,
        boolean acceptLoss,
        boolean skipReading,
        boolean newerHeads,
        boolean withoutSchemas) {
    public static final RestoreSettings DEFAULT =
            new RestoreSettings(Optional.empty(), Map.of(), false, false, false, false);

    public RestoreSettings {
        configs = Map.copyOf(configs);
    }

    public RestoreSettings at(Instant chosen) {
        return new RestoreSettings(Optional.of(chosen), configs, acceptLoss, skipReading, newerHeads, withoutSchemas);
    }

    public RestoreSettings withConfigs(Map<String, String> overrides) {
        return new RestoreSettings(time, overrides, acceptLoss, skipReading, newerHeads, withoutSchemas);
    }

    public RestoreSettings acceptingLoss() {
        return new RestoreSettings(time, configs, true, skipReading, newerHeads, withoutSchemas);
    }

    public RestoreSettings withNewerHeads() {
        return new RestoreSettings(time, configs, acceptLoss, skipReading, true, withoutSchemas);
    }

    public RestoreSettings leavingSchemasOut() {
        return new RestoreSettings(time, configs, acceptLoss, skipReading, newerHeads, true);
    }
}
