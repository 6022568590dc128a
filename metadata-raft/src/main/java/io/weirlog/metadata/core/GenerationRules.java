package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataCommand.RecordGeneration;
import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.BrokerImage;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Recognises a data directory that was put back from an older copy (R10).
///
/// A broker stores each generation durably before it proposes it. So a directory is never behind the metadata, unless
/// it has gone back in time. Nothing is recorded below the level of [Feature#DIRECTORY_GENERATIONS].
final class GenerationRules {
    private GenerationRules() {}

    static Decision record(MetadataState state, RecordGeneration command) {
        return BrokerRules.guarded(state, command.brokerId(), command.epoch(), broker -> {
            if (!broker.directories().contains(command.directory())) {
                return Decision.reject(
                        RejectReason.INVALID_BROKER,
                        "broker %s has not registered the directory %s".formatted(broker.id(), command.directory()));
            }
            var reply = new MetadataReply.Done(state.index());
            var generations = new TreeMap<>(state.generations(broker.id()));
            if (command.generation() <= generations.getOrDefault(command.directory(), 0L)) {
                return new Decision(List.of(), reply);
            }
            generations.put(command.directory(), command.generation());
            return new Decision(List.of(new MetadataEvent.GenerationsChanged(broker.id(), generations)), reply);
        });
    }

    /// Whether a directory is an older copy. An unreadable one serves nothing, and is checked at the next start.
    static boolean hasOlderCopy(MetadataState state, RegisterBroker next) {
        return next.generations().keySet().stream().anyMatch(directory -> isOlder(state, next, directory));
    }

    static boolean isOlder(MetadataState state, RegisterBroker next, UUID directory) {
        return next.generations().getOrDefault(directory, Long.MAX_VALUE)
                < state.generations(next.brokerId()).getOrDefault(directory, 0L);
    }

    /// Forgets the generations of directories that the broker no longer has.
    static Optional<MetadataEvent> afterRegistration(MetadataState state, BrokerImage broker) {
        var generations = new TreeMap<>(state.generations(broker.id()));
        return generations.keySet().retainAll(broker.directories())
                ? Optional.of(new MetadataEvent.GenerationsChanged(broker.id(), generations))
                : Optional.empty();
    }
}
