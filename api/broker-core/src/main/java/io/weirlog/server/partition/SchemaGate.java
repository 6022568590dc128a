package io.weirlog.server.partition;

import io.weirlog.common.Futures;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.BatchCheckResult;
import io.weirlog.log.BatchCheckResult.WrongRecord;
import io.weirlog.record.RecordBatch;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ProblemException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether records have the schemas that their topic demands. Thread-safe, and never blocks.
///
/// A batch with an id that this broker does not know waits for the registry. Its writer's later batches for the
/// partition wait behind it, and other writers go on. Waiting batches hold request memory, which bounds them.
public final class SchemaGate {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaGate.class);

    private static final long WAIT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final Optional<AppendRefusal> UNANSWERED =
            Optional.of(new AppendRefusal.SchemasUnconfirmed("the schema registry has not answered in time"));

    /// The future of each waiting writer completes when its newest batch has gone on, with that batch's refusal.
    private final Map<Writer, CompletableFuture<Optional<AppendRefusal>>> newest = new ConcurrentHashMap<>();

    private volatile Registry registry = (_, _) -> new CompletableFuture<>();
    private volatile Executor executor = Runnable::run;

    /// The schema registry, as the gate needs it.
    @FunctionalInterface
    public interface Registry {
        /// Returns the subject's ids, at once if the `wanted` ones are known to be among them. Otherwise the answer
        /// includes every id that was registered before this call.
        CompletableFuture<IntPredicate> idsOf(String subject, int[] wanted);
    }

    /// Forwarded batches without a producer id count as those of one writer.
    private record Writer(TopicPartition id, long producerId, Optional<SocketAddress> connection) {
        static Writer of(BatchAppend append) {
            return new Writer(
                    append.id(),
                    RecordBatch.of(append.batch().buffer()).producerId(),
                    append.peer().flatMap(ClientIdentity::address));
        }
    }

    /// Must precede the first append.
    ///
    /// @param resumes runs the appends that have waited
    public void servedBy(Registry ids, Executor resumes) {
        registry = ids;
        executor = resumes;
    }

    /// Returns a collector for a client's records, or empty if their topic demands no schemas.
    public static Optional<NamedSchemas> collector(TopicSettings.Settings topic) {
        return topic.schemas().map(NamedSchemas::new);
    }

    /// As above, for an append. Dead letters and delayed records that are due are exempt: a topic has accepted them
    /// before. A leader cannot tell them from a client's Write, so the client's broker checks Writes.
    ///
    /// @param peer empty if a broker writes or forwards
    public static Optional<NamedSchemas> collector(
            TopicSettings.Settings topic, Optional<ClientIdentity> peer, Optional<String> transactionalId) {
        return topic.schemas().isEmpty() || (peer.isEmpty() && isWrite(transactionalId))
                ? Optional.empty()
                : collector(topic);
    }

    private static boolean isWrite(Optional<String> transactionalId) {
        return transactionalId.filter(StorageQuotas::isCheckedAtOrigin).isPresent();
    }

    /// Returns whether the batch must pass this gate before it is forwarded, because its leader will not check it.
    public static boolean checksAtOrigin(CheckedBatch batch) {
        return batch.schemas().isPresent() && isWrite(batch.append().transactionalId());
    }

    /// Returns whether the batch may go on without [#pass].
    boolean isOpenFor(CheckedBatch batch) {
        return batch.schemas().isEmpty() && newest.isEmpty();
    }

    /// Gives `next` the batch's refusal, if it has one, after the earlier batches of its writer. That happens at once
    /// if its ids are known and none of those batches waits.
    public void pass(CheckedBatch batch, Consumer<Optional<AppendRefusal>> next) {
        var append = batch.append();
        var verdict = batch.schemas().isPresent()
                ? refusal(batch.schemas().get(), append.deadlineNanos())
                : CompletableFuture.completedFuture(Optional.<AppendRefusal>empty());
        if (verdict.isDone() && (newest.isEmpty() || !newest.containsKey(Writer.of(append)))) {
            next.accept(verdict.join());
            return;
        }
        var writer = Writer.of(append);
        var passed = new CompletableFuture<Optional<AppendRefusal>>();
        var earlier = newest.put(writer, passed);
        var turn = earlier == null
                ? verdict
                : earlier.thenCompose(before -> couldOvertake(append, before) ? earlier : verdict);
        var _ = turn.thenAcceptAsync(next, this::resume).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.error("an append to {} failed after its wait for schemas", append.id(), failure);
            }
            newest.remove(writer, passed);
            passed.complete(turn.join());
        });
    }

    /// An unconfirmed batch comes again. Sequences keep its place, unless the partition has forgotten the producer and
    /// lets it start anywhere.
    private static boolean couldOvertake(BatchAppend append, Optional<AppendRefusal> before) {
        return append.startsAnywhere() && before.orElse(null) instanceof AppendRefusal.SchemasUnconfirmed;
    }

    /// Returns why the records cannot be appended. The future never fails, and completes on the executor if it waits.
    public CompletableFuture<Optional<AppendRefusal>> refusal(NamedSchemas named, long deadlineNanos) {
        var malformed = named.malformed();
        if (malformed.isPresent()) {
            return CompletableFuture.completedFuture(refusal(List.of(malformed.get())));
        }
        var wrong = CompletableFuture.<List<WrongRecord>>completedFuture(new ArrayList<>());
        for (var field : named.fields()) {
            wrong = wrong.thenCombine(registry.idsOf(field.subject(), field.ids()), (found, registered) -> {
                field.findWrong(registered, found);
                return found;
            });
        }
        var verdict = wrong.handle((found, failure) -> failure == null ? refusal(found) : unconfirmed(failure));
        if (verdict.isDone()) {
            return verdict;
        }
        // Half of the client's time stays, in which the partition can recognise a duplicate.
        long waitNanos = Math.clamp((deadlineNanos - System.nanoTime()) / 2, WAIT_NANOS_MIN, WAIT_NANOS_MAX);
        return verdict.completeOnTimeout(UNANSWERED, waitNanos, TimeUnit.NANOSECONDS)
                .thenApplyAsync(refusal -> refusal, this::resume);
    }

    private static Optional<AppendRefusal> refusal(List<WrongRecord> wrong) {
        if (wrong.isEmpty()) {
            return Optional.empty();
        }
        var seen = new HashSet<Integer>();
        var records = wrong.stream()
                .sorted(Comparator.comparingInt(WrongRecord::index))
                .filter(record -> seen.add(record.index()))
                .toList();
        return Optional.of(new AppendRefusal.InvalidBatch(new BatchCheckResult.Invalid(
                BatchCheckResult.Reason.SCHEMA_MISSING, records.getFirst().message(), records)));
    }

    private static Optional<AppendRefusal> unconfirmed(Throwable failure) {
        return Futures.cause(failure) instanceof ProblemException refused
                ? Optional.of(
                        new AppendRefusal.SchemasUnconfirmed(refused.problem().getMessage()))
                : UNANSWERED;
    }

    /// A stopping node's executor refuses tasks, and the batch must still be answered and released.
    private void resume(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }
}
