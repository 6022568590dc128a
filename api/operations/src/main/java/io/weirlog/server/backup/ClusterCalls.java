package io.weirlog.server.backup;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.weirlog.common.Backoff;
import io.weirlog.memory.WorkMemory;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.server.Uuids;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListedOffset;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Makes blocking calls to the store, the metadata and the broker's services, and repeats them after transient
/// failures. Every failure is a [ProblemException]. Thread-safe.
public final class ClusterCalls {
    public static final long ATTEMPT_SECONDS = 30;

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Backoff BACKOFF = new Backoff(50, 2_000);
    private static final int CONCURRENCY = 16;

    private final Channel services;
    private final MetadataClient metadata;
    private final WorkMemory work;
    private final BooleanSupplier cancelled;

    @FunctionalInterface
    public interface Attempt<T> {
        T run() throws IOException;
    }

    public ClusterCalls(BackupContext context, BooleanSupplier cancelled) {
        this(context.services(), context.metadata(), context.work(), cancelled);
    }

    public ClusterCalls(Channel services, MetadataClient metadata, WorkMemory work, BooleanSupplier cancelled) {
        this.work = work;
        this.services = services;
        this.metadata = metadata;
        this.cancelled = cancelled;
    }

    /// Applies a blocking function to several items at a time, and keeps their order.
    public static <T, R> List<R> concurrently(Collection<T> items, Function<T, R> function) {
        return items.stream()
                .gather(Gatherers.mapConcurrent(CONCURRENCY, function))
                .toList();
    }

    public static MetadataCommand recording(RestoreStep step, Optional<AccessRequest> change) {
        return new MetadataCommand.AlterArchive(Uuids.newRequestId(), new ArchiveRequest.RecordRestore(step, change));
    }

    public Channel services() {
        return services;
    }

    public WorkMemory work() {
        return work;
    }

    public void checkCancelled() {
        if (cancelled.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw new ProblemException(Problems.problem(
                    Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED, "the call has ended"));
        }
    }

    public <T> T retry(Attempt<T> attempt) {
        return retry(attempt, () -> 0);
    }

    /// Gives up after a minute in which `progress` has not changed.
    public <T> T retry(Attempt<T> attempt, LongSupplier progress) {
        long sinceNanos = System.nanoTime();
        for (int retries = 0; ; retries++) {
            checkCancelled();
            long before = progress.getAsLong();
            try {
                return attempt.run();
            } catch (IOException | RuntimeException e) {
                var problem = RestoreProblems.of(e);
                sinceNanos = progress.getAsLong() == before ? sinceNanos : System.nanoTime();
                if (!RestoreProblems.isTransient(problem) || System.nanoTime() - sinceNanos > PATIENCE.toNanos()) {
                    throw new ProblemException(problem);
                }
            }
            LockSupport.parkNanos(
                    TimeUnit.MILLISECONDS.toNanos(BACKOFF.jitteredMillis(retries, ThreadLocalRandom.current())));
        }
    }

    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, _ -> Stream.empty());
    }

    /// @param problems extracts the problem of each part of a response; a successful part has the default instance
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Function<R, Stream<Problem>> problems) {
        return retry(() -> {
            var response = ClientCalls.blockingUnaryCall(
                    services(),
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(ATTEMPT_SECONDS, TimeUnit.SECONDS),
                    request);
            ProblemException.throwIfPresent(problems.apply(response)
                    .filter(problem -> problem.getCode() != 0)
                    .findFirst());
            return response;
        });
    }

    /// Returns empty if the call is refused for one of the reasons in `absent`.
    public <Q, R> Optional<R> find(MethodDescriptor<Q, R> method, Q request, Set<ErrorReason> absent) {
        try {
            return Optional.of(call(method, request));
        } catch (ProblemException e) {
            if (absent.contains(e.problem().getReason())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// Looks up the offset of the request's only partition.
    public ListedOffset offset(ListOffsetsRequest.Builder request) {
        return call(
                        ConsumerServiceGrpc.getListOffsetsMethod(),
                        request.build(),
                        response -> Stream.of(response.getOffsets(0).getProblem()))
                .getOffsets(0);
    }

    public void propose(MetadataCommand command) {
        requireAccepted(retry(() -> metadata.propose(command).join()));
    }

    public static void requireAccepted(MetadataReply reply) {
        if (reply instanceof MetadataReply.Rejected rejected) {
            throw RestoreProblems.refused(rejected.message());
        }
    }
}
