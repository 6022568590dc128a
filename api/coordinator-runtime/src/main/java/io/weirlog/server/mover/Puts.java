package io.weirlog.server.mover;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.grpc.Context;
import io.weirlog.common.Futures;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.delay.DelaySteps;
import io.weirlog.coordinator.delay.DelayedBatch;
import io.weirlog.coordinator.transaction.WriteKey;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.delay.DelayCodec;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.AppendProblems;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.partition.SchemaGate;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.transaction.HeldRequest;
import io.weirlog.server.transaction.ServiceLogs;
import io.weirlog.server.transaction.Tickets;
import io.weirlog.server.transaction.TransactionProblems;
import io.weirlog.server.transaction.WritePlan;
import io.weirlog.server.transaction.WritePlans;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.PutResponse;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.WriteResponse;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Serves `QueueService.Put`: writes records to their topic, or to `__delayed` if they are not due yet.
///
/// A request is written as a whole. That takes a transaction only if it has several batches, or a `request_id`
/// without a [ticket][Tickets].
public final class Puts {
    private static final Duration DELAY_MAX = Duration.ofDays(365);
    private static final long RETRY_MILLIS = 50;

    private final MoverServices.Dependencies broker;
    private final TopicLookup topics;
    private final WritePlans plans;
    private final Targets targets;
    private final TopicCreation creation;

    /// @param creation creates `__delayed`
    Puts(MoverServices.Dependencies broker, Targets targets, TopicCreation creation) {
        this.broker = broker;
        this.topics = broker.topics();
        this.plans = new WritePlans(topics);
        this.targets = targets;
        this.creation = creation;
    }

    /// Throws or fails with a [ProblemException].
    public CompletableFuture<PutResponse> put(PutRequest request) {
        if (request.getRecordsCount() == 0) {
            throw ProblemException.invalid("`records` is empty");
        }
        if (request.hasRequestId() && Uuids.uuid(request.getRequestId()).isEmpty()) {
            throw ProblemException.invalid("`request_id` must have 16 bytes, not "
                    + request.getRequestId().size());
        }
        var now = Instant.ofEpochMilli(broker.appends().nowMillis());
        var due = due(request, now);
        if (due.isAfter(now.plus(DELAY_MAX))) {
            throw ProblemException.invalid(
                    "records can be delayed by at most " + DELAY_MAX.toDays() + " days, not until " + due);
        }
        // Round the due time up, so that no record is delivered early. The clock has dropped a fraction too.
        long roundingNanos = request.hasDelay() ? 1_999_999 : 999_999;
        var call = new Call(
                request,
                due.isAfter(now) ? OptionalLong.of(due.plusNanos(roundingNanos).toEpochMilli()) : OptionalLong.empty());
        var partition = request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty();
        return topics.onceKnown(List.of(new TopicLookup.Named(request.getTopic(), ByteString.EMPTY, partition)))
                .thenComposeAsync(_ -> call.run(), call.inContext)
                .thenApply(call::response)
                .whenComplete((_, _) -> call.held.release());
    }

    /// Delays the parcels of a backup again, in one transaction. They were checked at their first put.
    ///
    /// @param requestId makes a repetition write nothing, even if that has only some of the parcels
    public CompletableFuture<WriteResponse> restore(UUID requestId, List<DelayedBatch> parcels) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MoverWrites.TIMEOUT_MILLIS);
        return steps(deadlineNanos).thenCompose(steps -> {
            long nowMillis = broker.appends().nowMillis();
            var byStep = parcels.stream()
                    .collect(Collectors.groupingBy(
                            parcel -> DelaySteps.stepFor(parcel.dueMillis() - nowMillis),
                            TreeMap::new,
                            Collectors.toList()));
            var parts = byStep.entrySet().stream()
                    .map(some -> DelayedBatches.inStep(
                            new TopicPartition(steps, some.getKey()),
                            some.getValue().stream().map(DelayCodec::encode)))
                    .toList();
            var key = Optional.of(new WriteKey(requestId, 0));
            var plan = new WritePlan(key, parts, Optional.empty(), Optional.empty(), MoverWrites.TIMEOUT_MILLIS);
            return broker.writes().write(plan, broker.brokerLogs(), () -> {});
        });
    }

    private CompletableFuture<TopicId> steps(long deadlineNanos) {
        var topic = DelayedTopic.TOPIC.in(topics.image());
        if (topic.isPresent()) {
            return CompletableFuture.completedFuture(topic.get().id());
        }
        var later = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, broker.executor());
        return creation.attempt()
                .exceptionally(failure ->
                        Optional.of(String.valueOf(Futures.cause(failure).getMessage())))
                .thenComposeAsync(
                        obstacle -> obstacle.isEmpty()
                                        || deadlineNanos - System.nanoTime()
                                                > TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS)
                                ? steps(deadlineNanos)
                                : ProblemException.failed(notCreated(obstacle.get())),
                        later);
    }

    private static Instant due(PutRequest request, Instant now) {
        return switch (request.getDueCase()) {
            case DUE_NOT_SET -> now;
            case DELAY -> {
                var delay = request.getDelay();
                if (!Durations.isValid(delay) || Durations.isNegative(delay)) {
                    throw ProblemException.invalid("`delay` must be between 0 and " + DELAY_MAX.toDays() + " days, not "
                            + delay.getSeconds() + " s and " + delay.getNanos() + " ns");
                }
                yield now.plusSeconds(delay.getSeconds()).plusNanos(delay.getNanos());
            }
            case DUE_TIME -> {
                if (!Timestamps.isValid(request.getDueTime())) {
                    throw ProblemException.invalid("`due_time` is not a valid time");
                }
                yield ProtoTimes.instant(request.getDueTime());
            }
        };
    }

    private final class Call {
        private final Executor inContext = Context.current().fixedContextExecutor(Runnable::run);
        private final long deadlineNanos = System.nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(ServiceBuilder.waitMillis(MoverWrites.TIMEOUT_MILLIS));
        private final MetadataImage began = topics.image();
        private final PutRequest request;
        /// The time at which the records are due; empty if they are due now.
        private final OptionalLong dueMillis;
        private final HeldRequest held;

        Call(PutRequest request, OptionalLong dueMillis) {
            this.request = request;
            this.dueMillis = dueMillis;
            this.held = new HeldRequest(broker.appends().memory(), request.getSerializedSize());
        }

        private long millisLeft() {
            return Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
        }

        CompletableFuture<WriteResponse> run() {
            var records =
                    TopicRecords.newBuilder().setTopic(request.getTopic()).addAllRecords(request.getRecordsList());
            if (request.hasPartition()) {
                records.setPartition(request.getPartition());
            }
            var parts = plans.parts(records.build());
            if (request.hasTicket()
                    && request.hasRequestId()
                    && request.getDueCase() == PutRequest.DueCase.DUE_NOT_SET) {
                var asked =
                        new Tickets.Request(records.build(), request.getTicket(), request.getInDoubt(), millisLeft());
                return broker.tickets()
                        .write(asked, held::release, () -> inTransaction(parts, broker.clientLogs(), held::release));
            }
            if (dueMillis.isEmpty()) {
                return write(parts, broker.clientLogs(), held::release);
            }
            var parcels = parts.stream().flatMap(this::parcels).toList();
            return schemaProblem(parts.getFirst().id())
                    .thenComposeAsync(
                            problem -> steps(deadlineNanos)
                                    .thenComposeAsync(steps -> delay(parcels, steps, problem), inContext),
                            inContext);
        }

        /// Checks the records now, because nothing may refuse their delivery. Fails if the registry cannot answer.
        private CompletableFuture<Optional<Problem>> schemaProblem(TopicPartition id) {
            var topic = topics.require(request.getTopic(), Uuids.bytes(id.topicId()), OptionalInt.empty());
            var named = SchemaGate.collector(broker.settings().of(topic));
            if (named.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            return broker.appends()
                    .schemas()
                    .refusal(named.get().addAll(request.getRecordsList()), deadlineNanos)
                    .thenCompose(refusal -> {
                        var problem = refusal.map(why -> AppendProblems.of(topics, topic.name(), id, why));
                        return refusal.orElse(null) instanceof AppendRefusal.SchemasUnconfirmed
                                ? ProblemException.failed(problem.orElseThrow())
                                : CompletableFuture.completedFuture(problem);
                    });
        }

        private Stream<DelayedBatch> parcels(WritePlan.Part part) {
            var topic = topics.require(part.topic(), Uuids.bytes(part.id().topicId()), OptionalInt.empty());
            // A promotion raises the generation only while the topic is closed.
            RestoredTopics.closedByMirror(topic).ifPresent(state -> {
                throw new ProblemException(MirrorProblems.closed(topics.image().site(), topic.name(), state));
            });
            var address = new DelayedBatch.Address(
                    part.id(), part.topic(), topics.image().index(), RestoredTopics.generationOfPut(began, topic));
            return DelayedBatches.pack(part.records().getRecordsList(), targets.limits(topic)).stream()
                    .map(content -> new DelayedBatch(address, dueMillis.orElseThrow(), 0, content));
        }

        private CompletableFuture<WriteResponse> delay(
                List<DelayedBatch> parcels, TopicId steps, Optional<Problem> ofSchemas) {
            int step = DelaySteps.stepFor(
                    dueMillis.orElseThrow() - broker.appends().nowMillis());
            var part = DelayedBatches.inStep(
                    new TopicPartition(steps, step), parcels.stream().map(DelayCodec::encode));
            // The append is charged to no client, so the request's memory stays reserved during the write.
            var logs = broker.brokerLogs().withAppends(append -> appendOrRefuse(append, ofSchemas));
            // The last checkpoint of a demotion may lack a write that ends after the topic was closed.
            return write(List.of(part), logs, () -> {})
                    .thenCompose(response -> closure()
                            .map(problem -> ProblemException.<WriteResponse>failed(problem.toBuilder()
                                    .putMetadata(Problems.OUTCOME_KEY, "UNKNOWN")
                                    .build()))
                            .orElseGet(() -> CompletableFuture.completedFuture(response)));
        }

        private Optional<Problem> closure() {
            return topics.image()
                    .topic(request.getTopic())
                    .flatMap(RestoredTopics::closedByMirror)
                    .map(state -> MirrorProblems.closed(topics.image().site(), request.getTopic(), state));
        }

        /// Refuses only at the append, so that a retry of a completed request still gets its answer.
        private CompletableFuture<AppendResponse> appendOrRefuse(AppendRequest append, Optional<Problem> ofSchemas) {
            var problem = ofSchemas.or(() -> broker.appends().quotas().problem(request.getTopic()));
            return problem.isPresent()
                    ? ProblemException.failed(problem.get())
                    : broker.brokerLogs().append(append);
        }

        private CompletableFuture<WriteResponse> write(List<WritePlan.Part> parts, ServiceLogs logs, Runnable begun) {
            if (parts.size() > 1 || request.hasRequestId()) {
                return inTransaction(parts, logs, begun);
            }
            begun.run();
            var part = parts.getFirst();
            return logs.append(part.append(millisLeft()).build())
                    .thenApply(part::written)
                    .exceptionallyComposeAsync(
                            failure -> Relay.problem(topics.self(), failure).getReason()
                                            == ErrorReason.ERROR_REASON_BATCH_TOO_LARGE
                                    ? inTransaction(parts, logs, () -> {})
                                    : CompletableFuture.failedFuture(failure),
                            inContext);
        }

        private CompletableFuture<WriteResponse> inTransaction(
                List<WritePlan.Part> parts, ServiceLogs logs, Runnable begun) {
            var key = new WriteKey(
                    Uuids.uuid(request.getRequestId()).orElseGet(UUID::randomUUID),
                    WritePlans.hash(request.toBuilder().clearInDoubt().build()));
            var plan = new WritePlan(Optional.of(key), parts, Optional.empty(), Optional.empty(), millisLeft());
            return broker.writes()
                    .write(plan, logs, begun)
                    .exceptionallyCompose(failure -> request.hasRequestId()
                            ? CompletableFuture.failedFuture(failure)
                            : ProblemException.failed(
                                    TransactionProblems.ofOnlyAttempt(Relay.problem(topics.self(), failure))));
        }

        PutResponse response(WriteResponse written) {
            var response = PutResponse.newBuilder()
                    .setRepeated(written.getRepeated())
                    .setTicket(written.getTicket())
                    .setTicketRefused(written.getTicketRefused());
            if (written.getTicketRefused() || !written.getRecords(0).getTopic().equals(InternalTopics.DELAYED)) {
                written.getRecordsList()
                        .forEach(records -> response.addRecordsBuilder()
                                .setPartition(records.getPartition())
                                .setBaseOffset(records.getBaseOffset())
                                .setRecordCount(records.getRecordCount()));
            } else if (request.hasDueTime()) {
                response.setDueTime(request.getDueTime());
            } else if (!written.getRepeated()) {
                response.setDueTime(Timestamps.fromMillis(dueMillis.orElseThrow()));
            }
            return response.build();
        }
    }

    private static Problem notCreated(String obstacle) {
        return ServerProblems.unavailable(
                ErrorReason.ERROR_REASON_NO_LEADER,
                "records cannot be delayed yet: the topic " + InternalTopics.DELAYED + " cannot be created: "
                        + obstacle);
    }
}
