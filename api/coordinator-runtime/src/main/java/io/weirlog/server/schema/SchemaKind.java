package io.weirlog.server.schema;

import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.schemas.SchemaMachine;
import io.weirlog.coordinator.schemas.SubjectSizes;
import io.weirlog.internal.v1.AskRegistryRequest;
import io.weirlog.internal.v1.AskRegistryResponse;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.UserShares;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.server.InternalTopicRules;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.coordinator.CoordinatorKind;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Plugs the registry's coordinator into the generic coordinator runtime.
public final class SchemaKind implements CoordinatorKind<AskRegistryRequest, AskRegistryResponse> {
    /// One partition orders all ids.
    public static final CoordinatorTopic TOPIC =
            new CoordinatorTopic(InternalTopics.SCHEMAS, 1, InternalTopicRules.OF_SCHEMAS.configs());

    private static final Subject SUBJECT = new Subject("schema registry", "schemas", "topic");
    private static final String KEY = "schemas.max.bytes";

    private final long bytesMax;
    private final SchemaIds ids;
    private final Supplier<MetadataImage> image;
    private volatile long bytes;
    private volatile int schemas;
    private volatile HeapAccount.OwnLimit fullest = new HeapAccount.OwnLimit(0, 1, KEY);
    private volatile SubjectSizes sizes = new SubjectSizes(new TreeMap<>());

    public SchemaKind(long bytesMax, SchemaIds ids, Supplier<MetadataImage> image) {
        this.image = image;
        this.ids = ids;
        this.bytesMax = bytesMax;
    }

    /// Returns the size of the state when this broker last coordinated it.
    public long bytes() {
        return bytes;
    }

    /// As [#bytes].
    public int schemas() {
        return schemas;
    }

    /// As [#bytes]. Any thread may read them.
    public SubjectSizes sizes() {
        return sizes;
    }

    /// Returns the bytes that the subjects with each prefix may hold.
    public Map<String, Long> quotas() {
        var known = image.get();
        return known.access().capacity().topicLimits(CapacityKey.SCHEMA_BYTES).stream()
                .filter(_ -> known.site().appliesQuotas())
                .collect(Collectors.toMap(limit -> limit.topics().prefix(), limit -> limit.max()));
    }

    @Override
    public CoordinatorTopic topic() {
        return TOPIC;
    }

    @Override
    public Holder holder() {
        return Holder.SCHEMAS;
    }

    @Override
    public long memoryBytes() {
        return bytesMax;
    }

    @Override
    public HeapAccount.OwnLimit ownLimit(long usedBytes, long budgetBytes) {
        return usedBytes == 0 ? new HeapAccount.OwnLimit(0, bytesMax, KEY) : fullest;
    }

    /// A user is refused before the registry is full, so the operator must hear of the largest user's share.
    private HeapAccount.OwnLimit fullest(UserShares shares) {
        return shares.largestUser()
                .filter(UserShares::isNamed)
                .map(user -> new HeapAccount.OwnLimit(shares.heldBy(user), shares.shareOf(user), KEY))
                .orElseGet(() -> new HeapAccount.OwnLimit(shares.total(), bytesMax, KEY));
    }

    @Override
    public Subject subject() {
        return SUBJECT;
    }

    @Override
    public CoordinatorMachine<AskRegistryRequest, AskRegistryResponse> newMachine(MemoryBudget memory) {
        var empty = new SchemaMachine(memory, new SubjectSizes(new ConcurrentSkipListMap<>()));
        return new SchemaMachineAdapter(
                empty, ids, this::quotas, () -> image.get().featureLevel(), machine -> {
                    sizes = machine.sizes();
                    bytes = machine.bytes();
                    fullest = fullest(machine.shares());
                    schemas = machine.schemas();
                });
    }

    @Override
    public AskRegistryResponse loading(Duration since, String why) {
        return refused(ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_COORDINATOR_LOADING,
                "the schema registry has been loading for %d ms: %s; try again".formatted(since.toMillis(), why)));
    }

    @Override
    public AskRegistryResponse busy(int requestsMax) {
        return refused(ServerProblems.overloaded(requestsMax + " requests to the schema registry"));
    }

    /// An addition counts even if its schema exists. [SchemaRegistry] therefore looks the schema up first.
    @Override
    public boolean needsCommit(AskRegistryRequest request) {
        return request.hasAdd() || request.hasDelete() || request.hasAlterSettings() || request.hasMerge();
    }

    @Override
    public AskRegistryResponse cannotCommit() {
        return refused(ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_COORDINATOR_LOADING,
                "nothing can be committed: too few replicas of " + InternalTopics.SCHEMAS
                        + " are in sync, or one of them is slow; try again"));
    }

    @Override
    public Optional<Problem> refusal(AskRegistryResponse reply, String id) {
        return reply.hasRefusal() ? Optional.of(reply.getRefusal()) : Optional.empty();
    }

    static AskRegistryResponse refused(Problem problem) {
        return AskRegistryResponse.newBuilder().setRefusal(problem).build();
    }
}
