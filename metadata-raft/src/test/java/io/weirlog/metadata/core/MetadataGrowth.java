package io.weirlog.metadata.core;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.Commands;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.SessionKey;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.CheckpointId;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.Recovery;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicOrigin;
import io.weirlog.metadata.image.TrashedMarkers;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Grows the tables of the metadata with the longest texts that the machine accepts, on controllers with 128 MiB.
final class MetadataGrowth {
    /// What a node with that heap registers.
    private static final NodeRoom ROOM = new NodeRoom(78L << 20, 10_000, 1 << 20);

    private static final BrokerId BROKER = new BrokerId(1);
    private static final List<UUID> DIRECTORIES = directories(1);
    private static final Map<String, String> ARCHIVED = Map.of("remote.storage.enable", "true");

    private final int stepsMax;
    private MetadataState state = MetadataState.EMPTY;
    private int names;

    /// @param stepsMax ends the growth of a table that has not reached its limit by then
    MetadataGrowth(int stepsMax) {
        this.stepsMax = stepsMax;
    }

    MetadataState state() {
        return state;
    }

    void continueFrom(MetadataState other) {
        state = other;
    }

    /// Fills the tables that have limits of their own.
    void fillSeparateTables() {
        require(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), FeatureRange.SUPPORTED.max()));
        repeat(MetadataLimits.CONTROLLERS_MAX, this::addController);
        repeat(2, this::addBroker);
        repeat(MetadataLimits.ADOPTED_PREFIXES_MAX + 1, this::addPrefix);
        untilRefused(this::addSettings);
        startRebalance();
        fillHistory();
        repeat(MetadataLimits.DELETED_TOPICS_MAX, this::addErasedTopic);
        fillTrash();
        repeat(60_000, () -> !accepts(new MetadataCommand.DeleteTopic(Commands.request(), ascii(249))));
        repeat(60_000, () -> accepts(new MetadataCommand.CheckState(Commands.request(), Optional.empty())));
    }

    /// Returns the steps that grow the tables which share the room. Each says whether it was accepted.
    Map<String, Supplier<Boolean>> sharedTables() {
        var steps = new LinkedHashMap<String, Supplier<Boolean>>();
        steps.put("small topics", () -> accepts(Commands.create("s" + names++, 1, 1)));
        steps.put("long names", () -> accepts(Commands.create(ascii(249), 1, 1)));
        steps.put("configs", this::addConfigs);
        steps.put("heads and directories", this::addWideTopic);
        steps.put("restored topics", this::addRestoredTopic);
        steps.put("restores", this::addRestoreEntries);
        steps.put("users", this::addUser);
        steps.put("tokens", this::addToken);
        steps.put("rules", () -> addRules(() -> ResourcePattern.literal(ResourceType.GROUP, wide(1_000)), 10));
        steps.put("roles", this::addRole);
        steps.put("quotas", this::addQuota);
        steps.put("capacity quotas", this::addCapacityQuota);
        steps.put("shared entries", this::addMarks);
        steps.put("brokers", this::addBroker);
        return steps;
    }

    void untilRefused(Supplier<Boolean> step) {
        int steps = 0;
        while (steps < stepsMax && step.get()) {
            steps++;
        }
        assertTrue(steps > 0, "the first step was refused");
    }

    private void repeat(int times, Supplier<Boolean> step) {
        for (int i = 0; i < Math.min(times, stepsMax); i++) {
            assertTrue(step.get());
        }
    }

    /// The command takes the way of the log, so that the state shares no text with this class.
    private MetadataReply apply(MetadataCommand command) {
        try {
            var logged = CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command)));
            var applied = MetadataMachine.apply(state, state.index() + 1, logged);
            state = applied.state();
            return applied.reply();
        } catch (MalformedRecordException e) {
            throw new AssertionError(e);
        }
    }

    private boolean accepts(MetadataCommand command) {
        return !(apply(command) instanceof MetadataReply.Rejected);
    }

    private void require(MetadataCommand command) {
        var reply = apply(command);
        assertFalse(reply instanceof MetadataReply.Rejected, reply::toString);
    }

    private boolean accepts(AccessRequest request) {
        return accepts(new MetadataCommand.AlterAccess(Commands.request(), request));
    }

    private boolean accepts(ArchiveRequest request) {
        return accepts(new MetadataCommand.AlterArchive(Commands.request(), request));
    }

    private String ascii(int chars) {
        return unique("a", chars);
    }

    /// Each of these characters takes two bytes in the heap, and three in a snapshot.
    private String wide(int chars) {
        return unique("界", chars);
    }

    private String unique(String filler, int chars) {
        var number = Integer.toString(names++);
        return filler.repeat(chars - number.length()) + number;
    }

    private Map<String, Endpoint> endpoints() {
        return IntStream.range(0, MetadataLimits.ENDPOINTS_PER_NODE_MAX)
                .boxed()
                .collect(Collectors.toMap(_ -> ascii(32), _ -> new Endpoint(ascii(253), 7171)));
    }

    private static List<UUID> directories(int broker) {
        return IntStream.range(0, MetadataLimits.DIRECTORIES_PER_BROKER_MAX)
                .mapToObj(i -> new UUID(broker, i))
                .toList();
    }

    private boolean addController() {
        var id = new BrokerId(5_000 + state.controllers().size());
        return accepts(new MetadataCommand.RegisterController(
                        Commands.request(), id, new UUID(5, names), endpoints(), FeatureRange.SUPPORTED))
                && accepts(new MetadataCommand.RegisterRoom(Commands.request(), id, ROOM));
    }

    /// All but the first two are cordoned, so that the other steps know where their replicas are.
    private boolean addBroker() {
        var id = new BrokerId(state.brokers().size() + 1);
        var directories = directories(id.value());
        if (!accepts(registration(id.value(), new UUID(2, names))
                .endpoints(endpoints())
                .rack(Optional.of(ascii(249)))
                .directories(directories)
                .features(FeatureRange.SUPPORTED)
                .build())) {
            return false;
        }
        directories.forEach(
                one -> require(new MetadataCommand.RecordGeneration(Commands.request(), id, epoch(id), one, 1_000)));
        if (id.value() > 2) {
            var rest = directories.subList(1, directories.size());
            require(new MetadataCommand.AlterCordon(Commands.request(), id, CordonAction.EVACUATE, rest));
            require(new MetadataCommand.AlterCordon(Commands.request(), id, CordonAction.CORDON, List.of()));
        }
        return true;
    }

    private BrokerEpoch epoch(BrokerId broker) {
        return Objects.requireNonNull(state.brokers().get(broker)).epoch();
    }

    private boolean addPrefix() {
        return accepts(
                state.archives().prefix().isEmpty()
                        ? new ArchiveRequest.Claim(ascii(255))
                        : new ArchiveRequest.Adopt(ascii(255)));
    }

    private boolean addSettings() {
        var settings = IntStream.range(0, 100).boxed().collect(Collectors.toMap(_ -> ascii(300), _ -> ascii(300)));
        return accepts(new MetadataCommand.AlterSettings(
                Commands.request(), Optional.empty(), settings, Set.of(), OptionalLong.empty(), 0));
    }

    private NewTopic onFirstBroker(String name, int partitions, Map<String, String> configs) {
        var replicas = Collections.nCopies(partitions, List.of(BROKER));
        return new NewTopic(name, new TopicId(new UUID(4, names++)), partitions, 1, replicas, configs);
    }

    private void startRebalance() {
        var topic = onFirstBroker("moving", MetadataLimits.REBALANCE_MOVES_IN_FLIGHT_MAX, Map.of());
        require(new MetadataCommand.CreateTopic(Commands.request(), topic));
        var goal = new RebalanceImage.Goal(List.of(BROKER), wide(1_000), 0, OptionalLong.empty());
        require(new MetadataCommand.AlterRebalance(Commands.request(), new RebalanceRequest.Start(goal)));
        var moves = partitions(topic)
                .map(id -> new RebalanceImage.Move(id, List.of(BROKER), List.of(new BrokerId(2)), 1, 1))
                .toList();
        var next =
                state.rebalance().orElseThrow().with(RebalanceImage.State.RUNNING, RebalanceImage.Progress.NONE, moves);
        require(new MetadataCommand.AlterRebalance(Commands.request(), new RebalanceRequest.Advance(next)));
    }

    private static Stream<TopicPartition> partitions(NewTopic topic) {
        return IntStream.range(0, topic.partitions()).mapToObj(i -> new TopicPartition(topic.topicId(), i));
    }

    /// An open recovery would refuse new topics, so this records what an ended one leaves.
    private void fillHistory() {
        repeat(
                2_000,
                () -> accepts(new MetadataCommand.AlterHistory(Commands.request(), new HistoryRequest.BeginEra())));
        var ids = IntStream.range(0, Math.min(20_000, stepsMax))
                .mapToObj(i -> new TopicId(new UUID(6, i)))
                .toList();
        var adopted = Recovery.Adopted.NONE;
        for (var id : ids) {
            adopted = adopted.plus(new TopicPartition(id, 0), true);
        }
        var brokers = IntStream.rangeClosed(1, MetadataLimits.BROKERS_MAX)
                .mapToObj(BrokerId::new)
                .toList();
        var recovery = new Recovery(false, Recovery.NONE.cause(), brokers, brokers, adopted);
        state = state.evolve(new MetadataEvent.HistoryChanged(state.history().with(recovery)))
                .remembering(ids);
    }

    private boolean addErasedTopic() {
        var topic = onFirstBroker("erased", 1, Map.of());
        require(new MetadataCommand.CreateTopic(Commands.request(), topic));
        require(new MetadataCommand.DeleteTopic(Commands.request(), topic.topicId()));
        var erasure = new TrashRequest.Erasure(topic.topicId(), Map.of());
        return accepts(new MetadataCommand.AlterTrash(
                Commands.request(), new TrashRequest.Erase(List.of(erasure), state.index())));
    }

    /// Deletes archived topics with all that their entries can keep, each as another user.
    private void fillTrash() {
        assertTrue(addRules(() -> new ResourcePattern(ResourceType.TOPIC, "a", true), 100));
        var markers = IntStream.range(0, 1_000)
                .mapToObj(i -> new TrashedMarkers.Marker(0, i, 0, 0, true))
                .toList();
        for (int i = 0; i < Math.min(300, stepsMax); i++) {
            var topic = onFirstBroker(ascii(249), 50, ARCHIVED);
            require(new MetadataCommand.CreateTopic(Commands.request(), topic));
            assertTrue(addHeads(topic) && addFormers(topic));
            var request = new RequestId(Commands.request().value(), OptionalLong.of(i));
            require(new MetadataCommand.DeleteTopic(request, topic.topicId()));
            require(new MetadataCommand.AlterTrash(
                    Commands.request(), new TrashRequest.KeepMarkers(topic.topicId(), markers)));
        }
        var copy = onFirstBroker("copy", 1, Map.of("importing", "true"));
        require(new MetadataCommand.AlterTrash(
                Commands.request(),
                new TrashRequest.BeginRestore(state.trash().deleted().lastKey(), copy, false)));
    }

    /// The key has the longest prefix. As in a store, it differs for each partition.
    private static ArchiveHead head(TopicPartition id) {
        var key = String.join(
                "/", "p".repeat(255), "topics", id.topicId().toString(), "" + id.partition(), "m".repeat(80));
        var end = new Offset(1_000);
        var contents = new ArchiveHead.Contents(key, 100, 2, end, 100, 1);
        return new ArchiveHead(
                Offset.ZERO, end, Optional.of(new LeaderEpoch(0)), ArchiveHead.NO_VERSION, Optional.of(contents));
    }

    private boolean addHeads(NewTopic topic) {
        return accepts(new ArchiveRequest.Commit(partitions(topic)
                .map(id -> new ArchiveRequest.HeadChange(id, new LeaderEpoch(0), head(id)))
                .toList()));
    }

    private boolean addFormers(NewTopic topic) {
        var offsets = partitions(topic).collect(Collectors.toMap(TopicPartition::partition, _ -> 1_000L));
        var erase = new TrashRequest.Erase(List.of(new TrashRequest.Erasure(topic.topicId(), offsets)), 0);
        require(new MetadataCommand.AlterTrash(Commands.request(), erase));
        return IntStream.range(0, 10).allMatch(_ -> alter(topic, Map.of("retention.queue", wide(249))));
    }

    private boolean alter(NewTopic topic, Map<String, String> configs) {
        return accepts(new MetadataCommand.AlterTopicConfigs(
                Commands.request(), new TopicRef.ById(topic.topicId()), configs, Set.of()));
    }

    /// Doubles a number's leading zeros for as long as the topic takes them.
    private boolean addConfigs() {
        var topic = onFirstBroker(ascii(249), 1, Map.of());
        if (!accepts(new MetadataCommand.CreateTopic(Commands.request(), topic)) || !addFormers(topic)) {
            return false;
        }
        int zeros = 900;
        while (zeros < MetadataLimits.COMMAND_BYTES_MAX / 3
                && alter(topic, Map.of("flush.ms", "０".repeat(zeros) + "1"))) {
            zeros *= 2;
        }
        return zeros > 900;
    }

    private boolean addWideTopic() {
        var topic = onFirstBroker(ascii(249), 1_000, ARCHIVED);
        var directories =
                partitions(topic).collect(Collectors.toMap(id -> id, _ -> Optional.of(DIRECTORIES.getFirst())));
        long version = state.replicaDirectories(BROKER).version();
        return accepts(new MetadataCommand.CreateTopic(Commands.request(), topic))
                && addHeads(topic)
                && accepts(new MetadataCommand.AssignDirectories(
                        Commands.request(), BROKER, epoch(BROKER), version, directories));
    }

    /// The first is deleted again, which its restore records.
    private boolean addRestoredTopic() {
        var backup = "b".repeat(255);
        boolean isFirst = state.archives().restores().of(backup).isEmpty();
        var topic = onFirstBroker(ascii(249), 100, ARCHIVED);
        var heads = partitions(topic).collect(Collectors.toMap(TopicPartition::partition, MetadataGrowth::head));
        var folders = IntStream.range(0, MetadataLimits.ORIGIN_FOLDERS_MAX)
                .mapToObj(i -> new TopicId(new UUID(7, i)))
                .toList();
        var origin =
                new TopicOrigin(backup, CheckpointId.NONE, topic.topicId(), topic.name(), heads, folders, true, false);
        return accepts(new ArchiveRequest.RecordRestore(
                        new RestoreStep.Begun(backup, CheckpointId.NONE), Optional.empty()))
                && accepts(new ArchiveRequest.RestoreTopic(
                        topic, topic.topicId(), heads, new LeaderEpoch(1), 0, Optional.of(origin)))
                && (!isFirst || accepts(new MetadataCommand.DeleteTopic(Commands.request(), topic.topicId())));
    }

    private boolean addRestoreEntries() {
        var all = state.archives().restores().all();
        int count = Math.min(10_000, stepsMax);
        boolean begins = all.isEmpty() || all.getLast().entries().size() + count > MetadataLimits.RESTORE_ITEMS_MAX;
        var backup = begins ? ascii(255) : all.getLast().backup();
        long first = (long) names++ << 32;
        var entries = new RestoreStep.Entries(
                backup, LongStream.range(first, first + count).boxed().toList(), false);
        return Stream.of(new RestoreStep.Begun(backup, CheckpointId.NONE), entries)
                .allMatch(step -> accepts(new ArchiveRequest.RecordRestore(step, Optional.empty())));
    }

    private boolean addUser() {
        var credentials = new TreeMap<ScramMechanism, ScramCredential>();
        for (var mechanism : ScramMechanism.values()) {
            var key = SecretBytes.of(new byte[mechanism.keyBytes()]);
            var salt = SecretBytes.of(new byte[MetadataLimits.SCRAM_SALT_BYTES_MAX]);
            var session = new SessionKey(SecretBytes.of(new byte[32]), SecretBytes.of(new byte[32]));
            credentials.put(
                    mechanism,
                    new ScramCredential(salt, 4_096, key, key, Optional.of(Instant.EPOCH), Optional.of(session)));
        }
        return accepts(new AccessRequest.AlterUser(wide(1_000), AccessRequest.Expected.NOTHING, credentials, Set.of()));
    }

    private boolean addToken() {
        var hash = SecretBytes.of(
                ByteBuffer.allocate(AccessToken.HASH_BYTES).putInt(names).array());
        return accepts(new AccessRequest.CreateToken(new AccessToken(wide(1_000), hash, Instant.EPOCH, wide(250))));
    }

    private boolean addRules(Supplier<ResourcePattern> resource, int count) {
        var rules = Stream.generate(
                        () -> new AccessRule(resource.get(), wide(1_000), HostPattern.ANY, Operation.READ, true))
                .limit(count)
                .toList();
        return accepts(new AccessRequest.AlterRules(List.of(), rules));
    }

    private boolean addRole() {
        var role = wide(255);
        var rule = new AccessRule(ResourcePattern.CLUSTER, "", HostPattern.ANY, Operation.DESCRIBE, true).forRole(role);
        return accepts(new AccessRequest.CreateRole(role))
                && accepts(new AccessRequest.AlterRules(List.of(), List.of(rule)))
                && IntStream.range(0, 50)
                        .allMatch(_ -> accepts(new AccessRequest.GrantRole(new RoleGrant(role, wide(1_000)))));
    }

    private boolean addMarks() {
        var site = state.site();
        state = state.evolve(new MetadataEvent.SiteChanged(new SiteImage(SiteImage.Role.STANDBY, 0, "pair", "", 1)));
        long first = (long) names++ << 32;
        var marks = LongStream.range(first, first + MetadataLimits.IMPORTED_CHANGES_MAX)
                .boxed()
                .toList();
        boolean isAccepted =
                accepts(new AccessRequest.Follow(state.access().sharing().imports(), List.of(), List.of(), marks));
        state = state.evolve(new MetadataEvent.SiteChanged(site));
        return isAccepted;
    }

    private boolean addQuota() {
        var entity = new QuotaEntity(
                Optional.of(new QuotaEntity.Name.Named(wide(1_000))),
                Optional.of(new QuotaEntity.Name.Named(wide(1_000))));
        var limits = Stream.of(QuotaKey.values()).collect(Collectors.toMap(key -> key, _ -> 1.0));
        return accepts(new AccessRequest.AlterQuota(entity, limits, Set.of()));
    }

    private boolean addCapacityQuota() {
        return accepts(new AccessRequest.AlterCapacityQuota(
                new CapacitySubject.User(wide(1_000)),
                Map.of(CapacityKey.CONNECTIONS, 1_000L),
                Set.of(),
                Optional.empty()));
    }
}
