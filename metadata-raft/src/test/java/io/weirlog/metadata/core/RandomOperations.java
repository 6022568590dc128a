package io.weirlog.metadata.core;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Fork;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.CheckpointId;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.RebalanceImage.State;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.metadata.image.TrashedMarkers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/// Mixes [RandomCommands] with the commands that the model of [MachineModelTest] does not follow: those for settings,
/// cordons, generations, rebalances, the archive and the trash.
public final class RandomOperations {
    private static final List<String> PREFIXES = List.of("own", "own", "old", "..");
    private static final List<String> KEYS = List.of("logging.level", "scrub.interval", "no\nkey");
    private static final Map<String, String> ARCHIVED = Map.of("remote.storage.enable", "true");
    private static final List<Map<String, String>> CONFIGS = List.of(
            ARCHIVED,
            Map.of("remote.storage.enable", "false"),
            Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"),
            Map.of("local.retention.bytes", "0"),
            Map.of("local.retention.ms", "-1"),
            Map.of("cleanup.policy", "compact"),
            Map.of("cleanup.policy", "delete"),
            Map.of("retention.queue", "mail"));

    private static final List<Map<String, String>> DEFAULTS = List.of(
            Map.of("cluster.defaults", "safe"),
            Map.of("cluster.defaults", "safe", "topic.defaults.retention.ms", "30d"),
            Map.of("cluster.defaults", "compatible"),
            Map.of("topic.defaults.retention.ms", "1h", "topic.defaults.compression.type", "zstd"),
            Map.of("topic.defaults.local.retention.bytes", "0", "topic.defaults.min.insync.replicas", "2"));

    private final RandomCommands commands;
    private final Random random;

    public RandomOperations(long seed) {
        this.commands = new RandomCommands(seed);
        this.random = new Random(~seed);
    }

    public MetadataCommand next(MetadataState state) {
        if (state.brokers().isEmpty() || random.nextInt(5) < 3) {
            return commands.next(state);
        }
        var id = new RequestId(uuid());
        if (state.featureLevel() < FeatureRange.SUPPORTED.max() && random.nextInt(8) == 0) {
            return new MetadataCommand.FinalizeFeatureLevel(id, state.featureLevel() + 1);
        }
        if (state.has(Feature.TRASH) && random.nextInt(4) == 0) {
            return aboutTrash(id, state);
        }
        if (state.has(Feature.SITES) && random.nextInt(state.site().isClosed() ? 4 : 60) == 0) {
            var role = any(List.of(SiteImage.Role.values()));
            long version = state.site().version() - random.nextInt(4) / 3;
            var site = new SiteImage(role, random.nextInt(3), "pair", "", Math.max(0, version));
            return new MetadataCommand.AlterSite(id, site, role == SiteImage.Role.DEMOTED);
        }
        var broker = any(state.brokers().values());
        if (state.has(Feature.NODE_ROOM) && random.nextInt(12) == 0) {
            var room = new NodeRoom(random.nextInt(200_000), 1_000, random.nextInt(40), 5_000);
            return new MetadataCommand.RegisterRoom(id, broker.id(), room);
        }
        return switch (random.nextInt(14)) {
            case 12, 13 -> new MetadataCommand.AlterHistory(id, history(broker, state));
            case 0 ->
                state.has(Feature.SAFE_DEFAULTS) && random.nextBoolean()
                        ? defaults(id, state.index())
                        : settings(id, state.index());
            case 1, 2, 3 -> aboutBroker(id, broker, state);
            case 4, 5 -> new MetadataCommand.AlterRebalance(id, rebalance(broker.id(), state));
            case 6, 7 -> new MetadataCommand.AlterArchive(id, archive(state));
            default ->
                state.topics().byNames().isEmpty()
                        ? new MetadataCommand.CreateTopic(id, newTopic(any(CONFIGS)))
                        : aboutTopic(id, any(state.topics().byNames()));
        };
    }

    private MetadataCommand aboutTrash(RequestId id, MetadataState state) {
        var ids = new ArrayList<>(state.trash().deleted().keySet());
        state.topics().byNames().forEach(topic -> ids.add(topic.id()));
        if (ids.isEmpty() || !state.trash().isOn() || random.nextInt(12) == 0) {
            var keep = Map.of(TrashRules.KEEP_KEY, any(List.of("1d", "1000", "0")));
            return new MetadataCommand.AlterSettings(id, Optional.empty(), keep, Set.of(), OptionalLong.empty(), 0);
        }
        var source = any(ids);
        var erasure = new TrashRequest.Erasure(source, Map.of(random.nextInt(3), (long) random.nextInt(9)));
        long upTo = random.nextBoolean() ? state.index() : state.index() / 2;
        var restore = state.trash().entry(source).flatMap(entry -> entry.restore());
        if (state.trash().markers(source).isComplete() && random.nextBoolean()) {
            var marker = new TrashedMarkers.Marker(0, random.nextInt(3), 0, random.nextInt(3), random.nextBoolean());
            return new MetadataCommand.AlterTrash(id, new TrashRequest.KeepMarkers(source, List.of(marker)));
        }
        return new MetadataCommand.AlterTrash(
                id,
                switch (random.nextInt(4)) {
                    case 0 -> new TrashRequest.Sweep(state.index(), upTo);
                    case 1 -> new TrashRequest.Erase(List.of(erasure), upTo);
                    default ->
                        restore.isPresent()
                                ? new TrashRequest.FinishRestore(
                                        erasure, restore.get().target(), upTo)
                                : new TrashRequest.BeginRestore(
                                        source, newTopic(Map.of("importing", "true")), random.nextBoolean());
                });
    }

    private HistoryRequest history(BrokerImage broker, MetadataState state) {
        var topics = state.topics().byNames();
        var id = new TopicPartition(
                topics.isEmpty() || random.nextInt(4) == 0
                        ? new TopicId(uuid())
                        : any(topics).id(),
                random.nextInt(2));
        long partitionEpoch = MetadataImage.of(state)
                .partition(id)
                .map(PartitionImage::partitionEpoch)
                .orElse(0L);
        var log = new HistoryRequest.FoundLog(id, "found", random.nextInt(20_000), 0, Map.of());
        boolean isUnique = state.has(Feature.UNIQUE_EPOCHS);
        return switch (random.nextInt(12)) {
            case 0 -> new HistoryRequest.BeginEra(isUnique && log.lastEpoch() % 2 == 0);
            case 1, 2 ->
                new HistoryRequest.Open(
                        Optional.of(new HistoryPosition(1, 2, 3)).filter(_ -> random.nextInt(4) > 0), random.nextInt());
            case 3 -> new HistoryRequest.Proceed();
            case 4 -> new HistoryRequest.End();
            case 5 -> new HistoryRequest.Choose(id, broker.id());
            case 6, 7 ->
                new HistoryRequest.Settle(List.of(new HistoryRequest.ReviewVerdict(
                        id,
                        partitionEpoch,
                        any(List.of(HistoryRequest.Step.values())),
                        broker.id(),
                        List.of(),
                        isUnique ? Map.of(broker.id(), new Fork(log.lastEpoch(), 0, Map.of(3, 70L))) : Map.of())));
            default ->
                new HistoryRequest.Report(
                        broker.id(), broker.epoch(), random.nextBoolean(), List.of(log), random.nextBoolean());
        };
    }

    private MetadataCommand settings(RequestId id, long nowMillis) {
        return new MetadataCommand.AlterSettings(
                id,
                random.nextBoolean() ? Optional.empty() : Optional.of(new BrokerId(random.nextInt(6))),
                random.nextInt(4) == 0 ? Map.of() : Map.of(any(KEYS), "value-" + random.nextInt(3)),
                Set.copyOf(some(KEYS)),
                perhaps(nowMillis + random.nextInt(50)),
                nowMillis);
    }

    private MetadataCommand defaults(RequestId id, long nowMillis) {
        return new MetadataCommand.AlterSettings(
                id, Optional.empty(), any(DEFAULTS), Set.of(), OptionalLong.empty(), nowMillis);
    }

    private MetadataCommand aboutBroker(RequestId id, BrokerImage broker, MetadataState state) {
        var epoch = random.nextInt(8) == 0 ? new BrokerEpoch(0) : broker.epoch();
        var directory = any(broker.directories());
        return switch (random.nextInt(10)) {
            case 9 -> {
                long first = state.nextSchemaId() + IdRules.schemaLeap(state) + random.nextInt(-1, 3);
                yield new MetadataCommand.ReserveSchemaIds(id, first, first + random.nextInt(3));
            }
            case 0 -> new MetadataCommand.CancelDrain(id, broker.id(), epoch);
            case 1 ->
                new MetadataCommand.FenceBrokers(
                        id,
                        some(state.brokers().values()).stream()
                                .map(one -> new MetadataCommand.BrokerLife(one.id(), one.epoch()))
                                .toList());
            case 2, 3 ->
                new MetadataCommand.AlterCordon(
                        id, broker.id(), any(List.of(CordonAction.values())), some(broker.directories()));
            case 4, 5 -> new MetadataCommand.RecordGeneration(id, broker.id(), epoch, directory, random.nextLong(1, 9));
            case 6 -> {
                var changes = new TreeMap<TopicPartition, Optional<UUID>>();
                state.topics()
                        .byNames()
                        .forEach(topic -> changes.put(new TopicPartition(topic.id(), 0), Optional.of(directory)));
                yield new MetadataCommand.AssignDirectories(
                        id,
                        broker.id(),
                        epoch,
                        state.replicaDirectories(broker.id()).version(),
                        changes);
            }
            default ->
                new MetadataCommand.RegisterBroker(
                        id,
                        broker.id(),
                        uuid(),
                        broker.rack(),
                        broker.endpoints(),
                        false,
                        Optional.of(epoch),
                        broker.directories(),
                        broker.features(),
                        Optional.empty(),
                        Map.of(directory, random.nextLong(1, 9)),
                        perhaps(random.nextLong(state.index() + 1)));
        };
    }

    private RebalanceRequest rebalance(BrokerId broker, MetadataState state) {
        var active = state.rebalance().filter(RebalanceImage::isActive);
        if (random.nextInt(5) == 0) {
            return new RebalanceRequest.ChangeState(any(List.of(State.RUNNING, State.PAUSED, State.CANCELLED)));
        }
        if (active.isEmpty() || random.nextInt(8) == 0) {
            return new RebalanceRequest.Start(new RebalanceImage.Goal(
                    some(List.of(broker)), any(List.of("", "a full disk")), state.index(), perhaps(500)));
        }
        var moves = new ArrayList<>(some(active.get().inFlight()));
        for (var topic : state.topics().byNames()) {
            var partition = any(topic.partitions());
            var target = new ArrayList<>(partition.replicas());
            target.set(0, broker);
            moves.add(new RebalanceImage.Move(
                    new TopicPartition(topic.id(), partition.partition()), partition.replicas(), target, 1_000, 10));
        }
        var next = random.nextInt(4) == 0 ? any(List.of(State.values())) : State.RUNNING;
        return new RebalanceRequest.Advance(active.get().with(next, RebalanceImage.Progress.NONE, moves));
    }

    private ArchiveRequest archive(MetadataState state) {
        var deleted = state.archives().deleted();
        if (!deleted.isEmpty() && random.nextBoolean()) {
            return new ArchiveRequest.UndeleteTopic(
                    newTopic(ARCHIVED), any(deleted).topic().id());
        }
        return switch (state.archives().prefix().isEmpty() ? 0 : random.nextInt(9)) {
            case 0 -> new ArchiveRequest.Claim(any(PREFIXES));
            case 1 -> new ArchiveRequest.Adopt(any(PREFIXES));
            case 2 -> new ArchiveRequest.Forget(random.nextLong(state.index() + 1));
            case 3 -> new ArchiveRequest.Move(state.archives().prefix().orElseThrow(), any(PREFIXES));
            case 4, 5 -> new ArchiveRequest.RecordRestore(restoreStep(state), Optional.empty());
            default ->
                new ArchiveRequest.RestoreTopic(
                        newTopic(ARCHIVED),
                        new TopicId(new UUID(8, random.nextInt(4))),
                        Map.of(0, head(any(List.of("own", "old", "older")), new LeaderEpoch(2), 7)),
                        new LeaderEpoch(3),
                        random.nextInt(5_000),
                        Optional.empty());
        };
    }

    private RestoreStep restoreStep(MetadataState state) {
        var steps = new ArrayList<RestoreStep>();
        steps.add(new RestoreStep.Begun("old", new CheckpointId(1, random.nextInt(1, 3), 0)));
        steps.add(new RestoreStep.Entries("old", some(List.of(1L, 2L, 3L)), random.nextBoolean()));
        state.topics().byNames().forEach(topic -> steps.add(new RestoreStep.TopicFinished(topic.id())));
        return any(steps);
    }

    private MetadataCommand aboutTopic(RequestId id, TopicImage topic) {
        var image = any(topic.partitions());
        var partition = new TopicPartition(topic.id(), image.partition());
        var epoch = random.nextInt(8) == 0 ? image.leaderEpoch().next() : image.leaderEpoch();
        long version = topic.archiveHead(image.partition())
                .filter(_ -> random.nextInt(8) != 0)
                .map(ArchiveHead::version)
                .orElse(ArchiveHead.NO_VERSION);
        return switch (random.nextInt(9)) {
            case 0 ->
                new MetadataCommand.ElectLeaders(
                        id,
                        ElectionKind.UNCLEAN,
                        List.of(partition),
                        Map.of(partition, any(image.replicas())),
                        Map.of());
            case 1, 2, 3 ->
                new MetadataCommand.AlterTopicConfigs(
                        id, new TopicRef.ById(topic.id()), random.nextBoolean() ? ARCHIVED : any(CONFIGS), Set.of());
            case 4, 5 ->
                new MetadataCommand.AlterArchive(
                        id,
                        new ArchiveRequest.AdvanceStart(
                                partition, epoch, new Offset(random.nextInt(20)), Optional.of(epoch)));
            default ->
                new MetadataCommand.AlterArchive(
                        id,
                        new ArchiveRequest.Commit(
                                List.of(new ArchiveRequest.HeadChange(partition, epoch, head("own", epoch, version)))));
        };
    }

    private ArchiveHead head(String prefix, LeaderEpoch epoch, long version) {
        var end = new Offset(random.nextInt(1, 30));
        var contents = new ArchiveHead.Contents(prefix + "/manifest", 100, 2, end, 100, 1);
        return new ArchiveHead(Offset.ZERO, end, Optional.of(epoch), version, Optional.of(contents));
    }

    private NewTopic newTopic(Map<String, String> configs) {
        return new NewTopic(any(List.of("a", "b", "orders")), new TopicId(uuid()), 2, random.nextInt(1, 3), configs);
    }

    private UUID uuid() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private OptionalLong perhaps(long value) {
        return random.nextBoolean() ? OptionalLong.of(value) : OptionalLong.empty();
    }

    private <T> List<T> some(Collection<T> items) {
        return items.stream().filter(_ -> random.nextInt(3) == 0).toList();
    }

    private <T> T any(Collection<T> items) {
        return List.copyOf(items).get(random.nextInt(items.size()));
    }
}
