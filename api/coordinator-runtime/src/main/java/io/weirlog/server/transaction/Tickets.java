package io.weirlog.server.transaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.WriteTicket;
import io.weirlog.log.LogFootprint;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.PartitionChooser;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.WriteResponse;
import io.weirlog.wire.Problems;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Stores a Write or Put that has a ticket with one idempotent append, and issues the next ticket (ADR 194).
///
/// The request and its ticket alone decide between that append and a transaction, and choose the partition. So a
/// repetition finds its first attempt at any broker. **Later versions must decide in the same way.** Only the
/// partition's leader makes a broker refuse a ticket, after it has looked for the records: a proxy may repeat a call
/// without saying so.
public final class Tickets {
    /// The most that a record grows when it is encoded into a batch.
    private static final long RECORD_OVERHEAD_BYTES = 32;

    private static final Set<ErrorReason> TOO_LARGE =
            Set.of(ErrorReason.ERROR_REASON_BATCH_TOO_LARGE, ErrorReason.ERROR_REASON_RECORD_TOO_LARGE);
    private static final Set<ErrorReason> OUTDATED = Set.of(
            ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH,
            ErrorReason.ERROR_REASON_INVALID_PARTITION_COUNT,
            ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE,
            ErrorReason.ERROR_REASON_PRODUCER_FENCED);

    private final TopicLookup topics;
    private final TopicSettings settings;
    private final AtomicWrites writes;
    private final AtomicWrites.Logs logs;

    /// @param ticket empty if the client asks for a first one
    /// @param inDoubt whether an earlier attempt may have stored the records
    public record Request(TopicRecords records, ByteString ticket, boolean inDoubt, long timeoutMillis) {}

    /// @param logs append on behalf of the current client
    public Tickets(TopicLookup topics, TopicSettings settings, AtomicWrites writes, AtomicWrites.Logs logs) {
        this.topics = topics;
        this.settings = settings;
        this.writes = writes;
        this.logs = logs;
    }

    /// @param begun called before anything is written, unless `transaction` runs
    /// @param transaction writes the records if they need more than one append
    public CompletableFuture<WriteResponse> write(
            Request request, Runnable begun, Supplier<CompletableFuture<WriteResponse>> transaction) {
        var topic =
                topics.require(request.records().getTopic(), request.records().getTopicId(), OptionalInt.empty());
        var ticket = read(request.ticket());
        var part = ticket.flatMap(given -> onlyPart(request.records(), given));
        part.ifPresent(_ -> begun.run());
        return part.map(only -> append(request, ticket.orElseThrow(), only))
                .orElseGet(transaction)
                .thenApply(response -> response.getTicketRefused()
                        ? response
                        : response.toBuilder().setTicket(next(topic, ticket)).build());
    }

    /// Ignores the ticket of another cluster, because brokers of this one may not know tickets.
    private Optional<WriteTicket> read(ByteString bytes) {
        try {
            return Optional.of(WriteTicket.parseFrom(bytes))
                    .filter(ticket -> ticket.getPartitions() > 0)
                    .filter(ticket -> ticket.getCluster().equals(topics.image().clusterIdentity()));
        } catch (InvalidProtocolBufferException e) {
            throw ProblemException.invalid("`ticket` must be empty, or the ticket of an earlier answer");
        }
    }

    private static Optional<WritePlan.Part> onlyPart(TopicRecords records, WriteTicket ticket) {
        var list =
                RecordList.newBuilder().addAllRecords(records.getRecordsList()).build();
        var partitions = records.hasPartition()
                ? Set.of(records.getPartition())
                : PartitionChooser.choose(list, ticket.getPartitions(), ticket.getKeylessPartition())
                        .keySet();
        long bytes = list.getSerializedSize() + RECORD_OVERHEAD_BYTES * list.getRecordsCount();
        return partitions.size() > 1 || bytes > ticket.getBytesMax()
                ? Optional.empty()
                : Uuids.partition(ticket.getTopicId(), partitions.iterator().next())
                        .map(id -> new WritePlan.Part(id, records.getTopic(), records.getCompression(), list));
    }

    private CompletableFuture<WriteResponse> append(Request request, WriteTicket ticket, WritePlan.Part part) {
        var append = numbered(request, part, ticket.getProducer(), ticket.getEpoch());
        if (request.inDoubt()) {
            return logs.append(append.build())
                    .thenApply(part::written)
                    .exceptionallyCompose(failure -> unknown(problemOf(failure)));
        }
        return logs.append(append.setMaxPartitions(ticket.getPartitions()).build())
                .thenApply(part::written)
                .exceptionallyCompose(failure -> {
                    var problem = problemOf(failure);
                    if (TOO_LARGE.contains(problem.getReason())) {
                        return isStored(request, ticket, part)
                                .thenCompose(isStored -> isStored ? unknown(problem) : refused());
                    }
                    return needsTransaction(problem) ? refused() : ProblemException.failed(problem);
                });
    }

    /// Each ticket has an epoch of its own, so each batch has the sequence 0, whichever partitions had the others.
    private static AppendRequest.Builder numbered(Request request, WritePlan.Part part, String producer, int epoch) {
        return part.append(request.timeoutMillis())
                .setProducer(ProducerSequence.newBuilder().setClientId(producer).setProducerEpoch(epoch));
    }

    /// A batch above a lowered limit never reaches the partition. So this asks the leader with one record, in an append
    /// that cannot succeed. Its epoch is fenced if the ticket's batch is there.
    private CompletableFuture<Boolean> isStored(Request request, WriteTicket ticket, WritePlan.Part part) {
        var probe = numbered(request, part.slice(0, 1), ticket.getProducer(), ticket.getEpoch() - 1)
                .setMaxPartitions(0);
        return logs.append(probe.build()).thenApply(_ -> false).exceptionallyCompose(failure -> {
            var problem = problemOf(failure);
            return needsTransaction(problem)
                    ? CompletableFuture.completedFuture(problem.getReason() == ErrorReason.ERROR_REASON_PRODUCER_FENCED)
                    : ProblemException.failed(problem);
        });
    }

    /// Whether the batch is not stored, and a transaction would take it. The topic may have changed, or the partition
    /// may have no room for the producer. Or another request has used the ticket, as when two processes resume from
    /// one memory snapshot.
    private static boolean needsTransaction(Problem problem) {
        return OUTDATED.contains(problem.getReason())
                || problem.getMetadataOrDefault("limit", "").startsWith(LogFootprint.PRODUCERS_LIMIT);
    }

    private Problem problemOf(Throwable failure) {
        return Relay.problem(topics.self(), failure);
    }

    private static CompletableFuture<WriteResponse> refused() {
        return CompletableFuture.completedFuture(
                WriteResponse.newBuilder().setTicketRefused(true).build());
    }

    /// A full disk or a closed topic refuses an append before the partition looks for its first attempt.
    private static CompletableFuture<WriteResponse> unknown(Problem problem) {
        return ProblemException.failed(
                problem.toBuilder().putMetadata(Problems.OUTCOME_KEY, "UNKNOWN").build());
    }

    /// The rest of the topic's limit is for the batch's header, and for compression that makes records larger.
    private int bytesMax(TopicImage topic) {
        return settings.of(topic).logConfig().batchLimits().batchBytesMax() / 4 * 3;
    }

    private ByteString next(TopicImage topic, Optional<WriteTicket> used) {
        var image = topics.image();
        if (!Feature.TICKETS.isIn(image.featureLevel())) {
            return ByteString.EMPTY;
        }
        int count = topic.partitions().size();
        var next = used.filter(ticket -> ticket.getEpoch() < Short.MAX_VALUE)
                .map(ticket -> ticket.toBuilder().setEpoch(ticket.getEpoch() + 1))
                .orElseGet(() -> WriteTicket.newBuilder()
                        .setProducer(UUID.randomUUID().toString())
                        .setEpoch(1) // A probe needs the epoch before.
                        .setKeylessPartition(ThreadLocalRandom.current().nextInt(count)));
        int keyless = IntStream.rangeClosed(1, count)
                .map(step -> Math.floorMod(next.getKeylessPartition() + step, count))
                .filter(partition -> writes.admits(new TopicPartition(topic.id(), partition)))
                .findFirst()
                .orElse(0);
        return next.setCluster(image.clusterIdentity())
                .setTopicId(Uuids.bytes(topic.id()))
                .setPartitions(count)
                .setKeylessPartition(keyless)
                .setBytesMax(bytesMax(topic))
                .build()
                .toByteString();
    }
}
