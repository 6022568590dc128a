package io.weirlog.mirror.schemas;

import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.storage.v1.MirrorSchemas;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.SchemaMode;
import java.util.Optional;
import java.util.TreeMap;

/// Closes and opens the registry of a cluster that changes its role. Its methods block, and may be repeated.
public final class StandbySubjects {
    private final Site site;
    private final StateLog log;

    public StandbySubjects(Site site, StateLog log) {
        this.site = site;
        this.log = log;
    }

    /// Records the modes, and then lets all subjects take only imports.
    public void close() {
        registry().ifPresent(registry -> {
            var present = Registry.modes(registry.settings());
            var recorded = log.state().get(Kind.OWN_SCHEMAS);
            // An earlier attempt may have changed some modes already.
            var entry = MirrorSchemas.newBuilder().putAllModes(present);
            recorded.ifPresent(entry::mergeFrom);
            if (!recorded.equals(Optional.of(entry.build()))) {
                var _ = log.write(new Changes().put(Kind.OWN_SCHEMAS, entry.build()));
            }
            // The whole registry comes first, because a mirror takes its mode for the sign of a demotion.
            present.forEach((subject, mode) -> {
                var closed = subject.equals(Registry.WHOLE)
                        ? SchemaMode.SCHEMA_MODE_IMPORT
                        : SchemaMode.SCHEMA_MODE_UNSPECIFIED;
                if (mode != closed) {
                    registry.setMode(subject, closed);
                }
            });
        });
    }

    /// Gives the subjects the source's modes, or else their former ones.
    ///
    /// @param skipsIds whether the source may have given out ids that this cluster has not seen
    public void open(boolean skipsIds) {
        var state = log.state();
        var own = state.get(Kind.OWN_SCHEMAS);
        // An undone demotion may still have the entry of an earlier time as a standby.
        var copied = state.get(Kind.SCHEMAS).filter(entry -> state.role().getWasStandby() && entry.getModesCount() > 0);
        registry().ifPresent(registry -> {
            // Clients get no new id while the registry is closed, so a repetition reserves the same ids.
            if (skipsIds && registry.isClosed()) {
                int highestId = Math.max(
                        registry.highestId(),
                        copied.map(MirrorSchemas::getHighestId).orElse(0));
                int next = IdGap.nextIdMin(highestId, state.role().getPromotion());
                registry.alter(AlterSchemaSettingsRequest.newBuilder().setNextIdMin(next));
            }
            copied.or(() -> own).ifPresent(entry -> new TreeMap<>(entry.getModesMap()).forEach(registry::setMode));
        });
        if (own.isPresent()) {
            var _ = log.write(new Changes().remove(Kind.OWN_SCHEMAS, ""));
        }
    }

    /// Fails if the cluster has used a registry whose brokers are down. It would return with its former mode.
    private Optional<Registry> registry() {
        return Registry.of(site)
                .or(() -> new RegistryLog(site).end().equals(RegistryLog.End.ABSENT)
                        ? Optional.empty()
                        : Registry.ofWholeCluster(site));
    }
}
