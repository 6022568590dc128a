package io.weirlog.server.schema;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.schemas.SchemaMachine;
import io.weirlog.coordinator.schemas.SchemaRecord;
import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.coordinator.schemas.SchemaRequests.Alteration;
import io.weirlog.coordinator.schemas.SchemaRequests.Deletion;
import io.weirlog.coordinator.schemas.SchemaRequests.Registration;
import io.weirlog.internal.v1.AskRegistryRequest;
import io.weirlog.internal.v1.AskRegistryResponse;
import io.weirlog.internal.v1.RegisteredIds;
import io.weirlog.internal.v1.SchemaAddition;
import io.weirlog.memory.UserShares;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.AlterSchemaSettingsResponse;
import io.weirlog.v1.DeleteSchemasRequest;
import io.weirlog.v1.DeleteSchemasResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RegisterSchemaResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Runs a [SchemaMachine] in a coordinator: translates its calls, and encodes its records.
final class SchemaMachineAdapter implements CoordinatorMachine<AskRegistryRequest, AskRegistryResponse> {
    private final SchemaMachine machine;
    private final SchemaReads reads;
    private final SchemaTransfers transfers;
    private final SchemaIds ids;
    private final Supplier<Map<String, Long>> quotas;
    private final IntSupplier featureLevel;
    private final Consumer<SchemaMachine> observer;

    /// The records of the current step.
    private final List<List<KeyedRecord>> parts = new ArrayList<>();

    /// The block of ids that is on its way. Callers repeat their additions, and the next one takes it.
    private Optional<CompletableFuture<Optional<SchemaIds.Block>>> reserving = Optional.empty();

    /// @param observer sees the machine after each step
    SchemaMachineAdapter(
            SchemaMachine machine,
            SchemaIds ids,
            Supplier<Map<String, Long>> quotas,
            IntSupplier featureLevel,
            Consumer<SchemaMachine> observer) {
        this.featureLevel = featureLevel;
        this.quotas = quotas;
        this.machine = machine;
        this.reads = new SchemaReads(machine);
        this.transfers = new SchemaTransfers(machine);
        this.ids = ids;
        this.observer = observer;
    }

    @Override
    public void replay(KeyedRecord record) throws MalformedRecordException {
        machine.replay(SchemaRecordCodec.decode(record));
    }

    @Override
    public Decision<AskRegistryResponse> step(CoordinatorEvent<AskRegistryRequest> event) {
        machine.setTime(event.now().wallMillis());
        var replies = new ArrayList<Decision.Reply<AskRegistryResponse>>();
        if (event instanceof CoordinatorEvent.Requested<AskRegistryRequest>(var _, var number, var request)) {
            try {
                replies.add(new Decision.Reply<>(number, answer(request).build()));
            } catch (SchemaRefusal refusal) {
                replies.add(new Decision.Reply<>(number, SchemaKind.refused(SchemaProblems.of(refusal))));
            } catch (ProblemException malformed) {
                replies.add(new Decision.Reply<>(number, SchemaKind.refused(malformed.problem())));
            }
        }
        observer.accept(machine);
        var decision = new Decision<>(parts, replies);
        parts.clear();
        return decision;
    }

    private AskRegistryResponse.Builder answer(AskRegistryRequest request) {
        if (request.hasAdd() || request.hasDelete() || request.hasAlterSettings()) {
            machine.setQuotas(quotas.get());
            share(request);
        }
        machine.allowTransitive(Feature.TRANSITIVE_SUBJECTS.isIn(featureLevel.getAsInt()));
        var answer = AskRegistryResponse.newBuilder();
        return switch (request.getCallCase()) {
            case ADD -> add(request.getAdd());
            case DELETE -> answer.setDeleted(delete(request.getDelete()));
            case ALTER_SETTINGS -> answer.setAltered(alter(request.getAlterSettings()));
            case LOOK_UP -> answer.setFound(reads.lookUp(request.getLookUp()));
            case GET -> answer.setSchema(reads.get(request.getGet(), request.getFurtherIdsList()));
            case GET_VERSION -> answer.setVersion(reads.version(request.getGetVersion()));
            case LIST_SUBJECTS -> answer.setSubjects(reads.subjects(request.getListSubjects()));
            case LIST_VERSIONS -> answer.setVersions(reads.versions(request.getListVersions()));
            case LIST_REFERRERS -> answer.setReferrers(reads.referrers(request.getListReferrers()));
            case REFERRING_SUBJECTS -> answer.setSubjects(reads.referringSubjects(request.getReferringSubjects()));
            case PREDECESSORS -> answer.setPredecessors(reads.predecessors(request.getPredecessors()));
            case GET_SETTINGS ->
                answer.setSettings(reads.settings(request.getGetSettings().getSubject()));
            case RESOLVE -> answer.setResolved(reads.resolve(request.getResolve()));
            case IDS_OF ->
                answer.setIds(
                        RegisteredIds.newBuilder().addAllIds(machine.queries().ids(request.getIdsOf())));
            case TAKE_ENTRIES -> answer.setEntries(transfers.take(request.getTakeEntries()));
            case MERGE -> answer.setMerged(transfers.merge(request.getMerge(), this::write));
            case CALL_NOT_SET ->
                answer.setRefusal(ServerProblems.unsupported("the registry's coordinator does not know this call"));
        };
    }

    /// An import counts for no user: it needs a right on the cluster, and must move a registry of any size.
    private void share(AskRegistryRequest request) {
        boolean hasShares = Feature.REGISTRY_SHARES.isIn(featureLevel.getAsInt());
        boolean isCharged = hasShares
                && UserShares.isNamed(request.getUser())
                && !request.getAdd().getRequest().hasId();
        machine.setUser(isCharged ? request.getUser().intern() : UserShares.UNKNOWN_USER);
        if (hasShares) {
            write(machine.retire());
        }
    }

    private AskRegistryResponse.Builder add(SchemaAddition addition) {
        var request = addition.getRequest();
        var registration = new Registration(
                request.getSubject(),
                SchemaMessages.definition(request.getSchema()),
                SchemaMessages.given(request.hasId(), request.getId()),
                SchemaMessages.given(request.hasVersion(), request.getVersion()),
                request.getTransitiveByDefault());
        var checked = SchemaMessages.predecessors(addition.getChecked());
        var answer = AskRegistryResponse.newBuilder();
        takeIds();
        var outcome = written(machine.add(registration, addition.getReferenceIdsList(), checked));
        askForIds();
        return switch (outcome) {
            case SchemaMachine.Addition.Done(var version, var created) ->
                answer.setAdded(RegisterSchemaResponse.newBuilder()
                        .setVersion(SchemaMessages.message(version, true))
                        .setCreated(created));
            case SchemaMachine.Addition.Unchecked(var predecessors) ->
                answer.setPredecessors(SchemaMessages.message(predecessors));
            case SchemaMachine.Addition.ReferencesChanged() -> answer.setReferencesChanged(true);
            case SchemaMachine.Addition.OutOfIds() -> answer.setRefusal(outOfIds());
        };
    }

    private static Problem outOfIds() {
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_COORDINATOR_LOADING,
                "the schema registry waits for ids: the controllers or the archive's store have not answered; try again");
    }

    private void askForIds() {
        if (reserving.isEmpty()) {
            machine.ids().wanted().ifPresent(from -> reserving = Optional.of(ids.reserve(from)));
        }
    }

    private void takeIds() {
        if (reserving.filter(CompletableFuture::isDone).isPresent()) {
            reserving.get().resultNow().ifPresent(block -> machine.ids().add(block.first(), block.end()));
            reserving = Optional.empty();
        }
    }

    private DeleteSchemasResponse.Builder delete(DeleteSchemasRequest request) {
        if (!request.getWholeSubject() && !request.getLatest() && !request.hasVersion()) {
            throw ProblemException.invalid("the request does not say what to delete");
        }
        var version = SchemaMessages.given(request.hasVersion(), request.getVersion());
        var deletion = new Deletion(
                hash(request), request.getSubject(), request.getWholeSubject(), version, request.getPermanent());
        return DeleteSchemasResponse.newBuilder().addAllVersions(written(machine.delete(deletion)));
    }

    private AlterSchemaSettingsResponse.Builder alter(AlterSchemaSettingsRequest request) {
        if (request.hasNextIdMin() && !request.getSubject().isEmpty()) {
            throw ProblemException.invalid("`next_id_min` concerns the whole registry, so it takes no subject");
        }
        var values = SchemaMessages.policy(request);
        boolean setsNormalize = request.hasNormalize() || request.getInheritNormalize();
        var alteration = new Alteration(
                hash(request),
                request.getSubject(),
                request.hasLevel(),
                request.hasMode(),
                setsNormalize,
                values,
                request.getForce());
        if (request.getNextIdMin() > 1) {
            takeIds();
            boolean isReserved = machine.ids().covers(request.getNextIdMin() - 1);
            askForIds();
            if (!isReserved) {
                throw new ProblemException(outOfIds());
            }
        }
        var previous = written(machine.alter(alteration));
        var _ = written(machine.reserve(request.getNextIdMin()));
        return AlterSchemaSettingsResponse.newBuilder().setPrevious(SchemaMessages.message(previous));
    }

    /// Covers the whole request, so that another request under the same id is no repetition.
    private static ByteString hash(Message request) {
        return ByteString.copyFrom(
                Hashing.sha256().hashBytes(request.toByteArray()).asBytes());
    }

    private <A> A written(SchemaMachine.Decided<A> decided) {
        write(decided.records());
        return decided.answer();
    }

    private void write(List<SchemaRecord> part) {
        if (!part.isEmpty()) {
            parts.add(part.stream().map(SchemaRecordCodec::encode).toList());
            parts.getLast().forEach(transfers::written);
        }
    }

    @Override
    public OptionalLong nextTickMillis() {
        return OptionalLong.empty();
    }
}
