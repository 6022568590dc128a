package io.weirlog.server.schema;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.MethodDescriptor;
import io.weirlog.common.BrokerId;
import io.weirlog.coordinator.schemas.SchemaMachine;
import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.internal.v1.AskRegistryRequest;
import io.weirlog.internal.v1.AskRegistryResponse;
import io.weirlog.internal.v1.RestoreSchemasRequest;
import io.weirlog.internal.v1.RestoreSchemasResponse;
import io.weirlog.internal.v1.SaveSchemasRequest;
import io.weirlog.internal.v1.SaveSchemasResponse;
import io.weirlog.internal.v1.SchemaCoordinatorServiceGrpc;
import io.weirlog.internal.v1.SchemaMergeCall;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GetSchemaSettingsRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Copies the registry to the archive, and back. The coordinator's broker does that work, and any broker may ask for
/// it. The methods block. Thread-safe.
public final class SchemaArchiver {
    /// Bounds the requests of a restore. The next change then begins a new series.
    private static final int PARTS_MAX = 256;

    private static final int NAMED_MAX = 20;

    private static final long SAVE_MILLIS = 30_000;
    private static final long RESTORE_MILLIS = 300_000;

    private final Ports ports;
    private final Optional<Folder> folder;
    private final NodeConfig.Schemas config;

    /// One call runs at a time, because each may hold a whole registry in the heap.
    private final Semaphore turn = new Semaphore(1, true);

    /// The last object that this broker has uploaded, unless a later attempt has failed. The turn guards it.
    private Optional<String> last = Optional.empty();

    /// @param executor runs blocking tasks
    public record Ports(
            TopicLookup topics,
            SchemaCalls calls,
            CoordinatorCalls<AskRegistryRequest, AskRegistryResponse> routes,
            Relay relay,
            Executor executor) {}

    /// The archive's store, and this history's right to the cluster's folder in it.
    ///
    /// @param unguarded reads even after another cluster has taken the folder
    /// @param isUnchecked whether this broker has not yet looked for the folder's owner
    /// @param isTaken whether a successor or another history owns the folder
    public record Folder(
            ObjectStore store, ObjectStore unguarded, BooleanSupplier isUnchecked, BooleanSupplier isTaken) {}

    @FunctionalInterface
    private interface Work<Q, R> {
        R run(Q request, Folder folder) throws IOException;
    }

    /// @param folder absent without an archive
    public SchemaArchiver(Ports ports, Optional<Folder> folder, NodeConfig.Schemas config) {
        this.ports = ports;
        this.folder = folder;
        this.config = config;
    }

    /// Adds the methods that other brokers call.
    public ServiceBuilder serve(ServiceBuilder service) {
        return service.async(SchemaCoordinatorServiceGrpc.getSaveSchemasMethod(), save -> inTurn(save, this::saveHere))
                .async(SchemaCoordinatorServiceGrpc.getRestoreSchemasMethod(), call -> inTurn(call, this::restoreHere));
    }

    /// Returns once the store has all schemas that were acknowledged before this call (S6).
    ///
    /// @param verify whether the store's listing must confirm the earlier uploads
    /// @return the last object of the copy; empty if the cluster has no registry
    public Optional<String> save(boolean verify) throws IOException {
        var request = SaveSchemasRequest.newBuilder().setVerify(verify).build();
        try {
            // A record may name a schema before this broker has heard of the registry's topic.
            if (topic().isEmpty()
                    && !(config.port().isPresent()
                            && SchemaCalls.await(ports.calls().hasTopic()))) {
                return Optional.empty();
            }
            var method = SchemaCoordinatorServiceGrpc.getSaveSchemasMethod();
            var key =
                    atCoordinator(method, request, this::saveHere, SAVE_MILLIS).getKey();
            if (!key.startsWith(ports.topics().image().archivePrefix().orElse("") + "/")) {
                throw unavailable("the cluster is moving to another folder");
            }
            return Optional.of(key);
        } catch (ProblemException e) {
            throw new StoreException(
                    StoreException.Kind.RETRIABLE, "the schema registry cannot be archived: " + e.getMessage(), e);
        }
    }

    /// Fails with a [ProblemException]. Only a call that is no mere validation creates the registry's topic.
    public RestoreSchemasResponse restore(RestoreSchemasRequest request) {
        if (topic().isEmpty() && request.getValidateOnly()) {
            return SchemaCalls.await(inTurn(request, this::restoreHere));
        }
        var _ = ports.calls().await(call -> call.setGetSettings(GetSchemaSettingsRequest.getDefaultInstance()));
        return atCoordinator(
                SchemaCoordinatorServiceGrpc.getRestoreSchemasMethod(), request, this::restoreHere, RESTORE_MILLIS);
    }

    private Optional<TopicImage> topic() {
        return SchemaKind.TOPIC.in(ports.topics().image());
    }

    private Optional<BrokerId> coordinator() {
        return topic().flatMap(topic -> topic.partitions().getFirst().leader());
    }

    private <Q, R> R atCoordinator(MethodDescriptor<Q, R> method, Q request, Work<Q, R> here, long waitMillisMax) {
        var leader = coordinator().orElseThrow(() -> unavailable(InternalTopics.SCHEMAS + " has no leader"));
        if (leader.equals(ports.topics().self())) {
            return within(inTurn(request, here), waitMillisMax);
        }
        return SchemaCalls.await(ports.relay()
                .askLeader(
                        RelayedRpc.SCHEMAS,
                        leader,
                        () -> coordinator().equals(Optional.of(leader)),
                        method,
                        request,
                        waitMillisMax)
                .exceptionallyCompose(failure -> ProblemException.failed(Relay.problem(leader, failure))));
    }

    private static <T> T within(CompletableFuture<T> answer, long waitMillisMax) {
        try {
            return answer.get(waitMillisMax, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (TimeoutException _) {
            throw unavailable("the registry's coordinator has not answered within " + waitMillisMax + " ms");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ProblemException(ServerProblems.shuttingDown());
        }
    }

    private static ProblemException unavailable(String message) {
        return new ProblemException(ServerProblems.unavailable(ErrorReason.ERROR_REASON_NOT_COORDINATOR, message));
    }

    private <Q, R> CompletableFuture<R> inTurn(Q request, Work<Q, R> work) {
        Supplier<R> task = () -> {
            var own = folder.orElseThrow(() -> ProblemException.invalid(
                    "broker " + ports.topics().self() + " coordinates the schema registry, and has no archive.url"));
            if (!Uninterruptibles.tryAcquireUninterruptibly(turn, SAVE_MILLIS, TimeUnit.MILLISECONDS)) {
                throw unavailable("an earlier upload or restore of the registry has not ended");
            }
            try {
                return work.run(request, own);
            } catch (IOException e) {
                throw new ProblemException(ServerProblems.unavailable(
                        ErrorReason.ERROR_REASON_STORAGE_FAILED, "the store failed: " + e.getMessage()));
            } catch (SchemaRefusal e) {
                throw new ProblemException(SchemaProblems.of(e));
            } finally {
                turn.release();
            }
        };
        try {
            return CompletableFuture.supplyAsync(task, ports.executor());
        } catch (RejectedExecutionException _) {
            return ProblemException.failed(ServerProblems.shuttingDown());
        }
    }

    private AskRegistryResponse ask(AskRegistryRequest.Builder request) {
        return within(ports.routes().callHere(SchemaCalls.ASK, request.build()), SAVE_MILLIS);
    }

    private SaveSchemasResponse saveHere(SaveSchemasRequest request, Folder own) throws IOException {
        var name = ports.topics().image().archivePrefix().orElseThrow(() -> unavailable("the archive has no folder"));
        var copies = new SchemaCopies(own.store(), name);
        var previous = last.filter(key -> key.startsWith(name + "/"));
        if (previous.isPresent() && request.getVerify()) {
            var keys = copies.keys();
            previous = previous.filter(key -> keys.containsAll(SchemaCopies.partsUpTo(key)) && key.equals(keys.last()));
        }
        // The coordinator forgets the changes that it hands over, so any failure from here on ends the series.
        last = Optional.empty();
        var key = previous.isPresent() ? extend(copies, previous.get()) : Optional.<String>empty();
        last = Optional.of(key.isPresent() ? key.get() : begin(copies));
        return SaveSchemasResponse.newBuilder().setKey(last.get()).build();
    }

    /// Returns the last key of the series, or empty if the changes need a new one.
    private Optional<String> extend(SchemaCopies copies, String previous) throws IOException {
        var changes = ask(AskRegistryRequest.newBuilder().setTakeEntries(false)).getEntries();
        if (changes.getEntriesCount() == 0) {
            return Optional.of(previous);
        }
        int part = SchemaCopies.part(previous) + 1;
        if (changes.getWhole() || part == PARTS_MAX) {
            return Optional.empty();
        }
        var key = SchemaCopies.withPart(previous, part);
        copies.put(key, changes.getEntriesList());
        return Optional.of(key);
    }

    /// The listing precedes the coordinator's proof that it leads. So a series never has a higher number than that of a
    /// later coordinator.
    private String begin(SchemaCopies copies) throws IOException {
        var key =
                copies.firstKeyAfter(copies.keys(), ThreadLocalRandom.current().nextInt());
        var whole = ask(AskRegistryRequest.newBuilder().setTakeEntries(true)).getEntries();
        copies.put(key, whole.getEntriesList());
        return key;
    }

    private RestoreSchemasResponse restoreHere(RestoreSchemasRequest request, Folder own) throws IOException {
        var call = SchemaMergeCall.newBuilder().setRequest(request);
        var gaps = request.getBackup().isEmpty()
                ? List.<String>of()
                : load(new SchemaCopies(own.unguarded(), request.getBackup()), call);
        var merged = topic().isEmpty() && request.getValidateOnly()
                ? new SchemaTransfers(new SchemaMachine(config.bytesMax())).merge(call.build(), _ -> {})
                : ask(AskRegistryRequest.newBuilder().setMerge(call)).getMerged();
        return merged.toBuilder().setDamage(String.join(", and ", gaps)).build();
    }

    /// Adds the backup's entries to the call, and returns why schemas may be missing. Only damage refuses a restore,
    /// because an id that is left out stays in the backup, and would refuse every later restore too.
    private List<String> load(SchemaCopies copies, SchemaMergeCall.Builder call) throws IOException {
        var named = call.getRequest().getKey();
        var keys = copies.keys();
        if (!named.isEmpty()) {
            keys.add(named);
        }
        var loaded =
                copies.load(call.getRequest().getEndsAtKey() ? keys.headSet(named, true) : keys, config.bytesMax());
        var damage = loaded.damage();
        if (damage.isPresent() && !call.getRequest().getAcceptDamage()) {
            throw new ProblemException(ServerProblems.logCorrupt(
                    damage.get() + ": put it back, or add --accept-loss to get the other schemas"));
        }
        call.addAllEntries(SchemaRecordCodec.entries(loaded.registry()));
        var gaps = new ArrayList<String>();
        damage.ifPresent(gaps::add);
        var ids = loaded.leftOut();
        if (!ids.isEmpty()) {
            var first = ids.subList(0, Math.min(ids.size(), NAMED_MAX));
            var more = ids.size() > NAMED_MAX ? " and " + (ids.size() - NAMED_MAX) + " more" : "";
            gaps.add("the lost ids " + first + more + " reference versions that were deleted or replaced since");
        }
        return gaps;
    }
}
