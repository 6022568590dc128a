package io.weirlog.kafka.admin;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.server.Uuids;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.request.ArchiveWaitLimit;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AccessServiceGrpc.AccessServiceBlockingStub;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc.ClusterServiceBlockingStub;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.QuorumServiceGrpc.QuorumServiceBlockingStub;
import io.weirlog.v1.SettingsServiceGrpc;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Calls the services for administration within this process, on behalf of a request's client. All calls of one request
/// share its timeout.
final class AdminCalls {
    /// The wait for requests without a timeout. Some bindings of librdkafka send 0 and count a timeout as success,
    /// so the work must still be done.
    private static final int WAIT_MILLIS_DEFAULT = 30_000;

    private static final int WAIT_MILLIS_MAX = 300_000;
    private static final int CONCURRENT_MAX = 32;
    /// Limits the items of a request, and so the response, which is larger than the request.
    private static final int ITEMS_MAX = 10_000;
    /// The maximum number of partitions that the service accepts in one call.
    private static final int PARTITIONS_MAX = 1_000;

    private final Channel services;
    private final Deadline deadline;

    /// Ends waits for the archive after half of the timeout, which leaves the other half for the changes.
    private final Deadline archiveDeadline;

    private volatile boolean hasFailedUpload;

    AdminCalls(Channel services, Deadline deadline) {
        this.services = services;
        this.deadline = deadline;
        this.archiveDeadline =
                deadline.offset(-deadline.timeRemaining(TimeUnit.MILLISECONDS) / 2, TimeUnit.MILLISECONDS);
    }

    /// @param timeoutMillis how long the client waits; 0 or less if it does not say
    static AdminCalls of(ServedBroker broker, RequestContext context, int timeoutMillis) {
        var waitMillis = timeoutMillis <= 0 ? WAIT_MILLIS_DEFAULT : Math.min(timeoutMillis, WAIT_MILLIS_MAX);
        return new AdminCalls(
                broker.entries().servicesFor(context.client()), Deadline.after(waitMillis, TimeUnit.MILLISECONDS));
    }

    /// Calls the admin service and blocks until it answers.
    ///
    /// @throws ApiException if the service refuses
    <A> A ask(Function<AdminServiceBlockingStub, A> call) {
        return translated(() -> call.apply(AdminServiceGrpc.newBlockingStub(services)
                .withInterceptors(ArchiveWaitLimit.until(archiveDeadline))
                .withDeadline(deadline)));
    }

    /// Like `ask`, but calls the service for brokers and their disks.
    <A> A askCluster(Function<ClusterServiceBlockingStub, A> call) {
        return translated(
                () -> call.apply(ClusterServiceGrpc.newBlockingStub(services).withDeadline(deadline)));
    }

    /// Like `ask`, but calls the service for users, permissions and quotas.
    <A> A askAccess(Function<AccessServiceBlockingStub, A> call) {
        return translated(
                () -> call.apply(AccessServiceGrpc.newBlockingStub(services).withDeadline(deadline)));
    }

    void alterSettings(AlterSettingsRequest request) {
        translated(() -> SettingsServiceGrpc.newBlockingStub(services)
                .withDeadline(deadline)
                .alterSettings(request));
    }

    /// Like `ask`, but calls the service for the metadata quorum.
    <A> A askQuorum(Function<QuorumServiceBlockingStub, A> call) {
        return translated(
                () -> call.apply(QuorumServiceGrpc.newBlockingStub(services).withDeadline(deadline)));
    }

    /// Deletes a topic. `archiveDeadline` applies only after an upload has failed, because it would otherwise drop
    /// records that a healthy store could still accept.
    void deleteTopic(DeleteTopicRequest.Builder request) {
        if (hasFailedUpload) {
            ask(service -> service.deleteTopic(request.build()));
            return;
        }
        if (archiveDeadline.isExpired()) {
            // With a request id the deletion outlives this call, so the deadline does not cut its last upload short.
            request.setRequestId(Uuids.bytes(UUID.randomUUID()));
        }
        var answer = translated(() -> AdminServiceGrpc.newBlockingStub(services)
                .withDeadline(deadline)
                .deleteTopic(request.build()));
        if (!answer.getArchiveProblem().isEmpty()) {
            hasFailedUpload = true;
        }
    }

    private static <A> A translated(Supplier<A> call) {
        try {
            return call.get();
        } catch (StatusRuntimeException e) {
            throw KafkaErrors.of(e);
        }
    }

    /// Handles each item of a request by itself, several at the same time.
    ///
    /// @param name returns the resource that an item names; two items with the same name contradict each other and
    ///     are refused
    /// @param work may block
    /// @param refused makes the answer for an item that fails
    /// @return the answers in the order of the items, in a modifiable list
    /// @throws ApiException if there are too many items
    static <Q, A> List<A> each(
            Collection<Q> items, Function<Q, ?> name, Function<Q, A> work, BiFunction<Q, ApiError, A> refused) {
        if (items.size() > ITEMS_MAX) {
            throw Errors.POLICY_VIOLATION.exception(
                    "a request names at most " + ITEMS_MAX + " topics or resources, not " + items.size());
        }
        var byName = new LinkedHashMap<Object, List<Q>>();
        items.forEach(item ->
                byName.computeIfAbsent(name.apply(item), _ -> new ArrayList<>()).add(item));
        return byName.values().stream()
                .gather(Gatherers.mapConcurrent(CONCURRENT_MAX, same -> {
                    var item = same.getFirst();
                    try {
                        if (same.size() > 1) {
                            throw Errors.INVALID_REQUEST.exception("the request names this more than once");
                        }
                        return work.apply(item);
                    } catch (ApiException e) {
                        return refused.apply(item, ApiError.fromThrowable(e));
                    }
                }))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /// Asks about any number of partitions, in batches that the service accepts.
    ///
    /// @param ask answers for each partition of a batch, in their order
    /// @param refused makes the answer for the partitions of a batch that fails
    static <Q, A> List<A> inBatches(List<Q> partitions, Function<List<Q>, List<A>> ask, Function<ApiError, A> refused) {
        var answers = new ArrayList<A>(partitions.size());
        for (var from = 0; from < partitions.size(); from += PARTITIONS_MAX) {
            var batch = partitions.subList(from, Math.min(from + PARTITIONS_MAX, partitions.size()));
            try {
                answers.addAll(ask.apply(batch));
            } catch (ApiException e) {
                answers.addAll(Collections.nCopies(batch.size(), refused.apply(ApiError.fromThrowable(e))));
            }
        }
        return answers;
    }

    /// Handles one half of the items after the other, so the second half sees the changes of the first.
    static <Q, A> List<A> inHalves(List<Q> items, Function<List<Q>, List<A>> work) {
        var middle = items.size() / 2;
        var answers = new ArrayList<>(work.apply(items.subList(0, middle)));
        answers.addAll(work.apply(items.subList(middle, items.size())));
        return answers;
    }
}
