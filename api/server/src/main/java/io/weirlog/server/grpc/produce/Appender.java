package io.weirlog.server.grpc.produce;

import io.weirlog.common.TopicPartition;
import io.weirlog.memory.WorkMemory;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.AppendProblems;
import io.weirlog.server.partition.BatchAppends;
import io.weirlog.server.partition.CheckedBatch;
import io.weirlog.server.partition.MemoryShare;
import io.weirlog.server.partition.PartitionChooser;
import io.weirlog.server.partition.RecordCodec;
import io.weirlog.server.partition.RecordEncoder;
import io.weirlog.server.partition.SchemaGate;
import io.weirlog.server.partition.StorageQuotas;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.server.relay.Routes;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RecordList;
import io.weirlog.wire.ReceivedPayload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts a gRPC client's append into batches, and their outcomes into protobuf results.
final class Appender {
    private static final Logger LOG = LoggerFactory.getLogger(Appender.class);
    private static final int HEAP_COPIES = 2;
    /// The output of a compression is a third copy, for a moment.
    private static final int HEAP_COPIES_MAX = 3;

    private final TopicLookup topics;
    private final TopicSettings settings;
    private final BatchAppends appends;
    private final RequestMemory memory;
    private final Supplier<Optional<ClientIdentity>> peer;
    private final AppendAnswers answers;
    private final PartitionChooser chooser = new PartitionChooser();

    /// @param peer supplies the client that the current call's memory is charged to; empty for no client
    Appender(
            TopicLookup topics, TopicSettings settings, BatchAppends appends, Supplier<Optional<ClientIdentity>> peer) {
        this.topics = topics;
        this.settings = settings;
        this.appends = appends;
        this.memory = appends.memory();
        this.peer = peer;
        this.answers = new AppendAnswers(topics);
    }

    /// The result of validating and encoding an append, before any batch goes to a partition.
    private sealed interface Prepared {
        record Batches(List<Share> shares) implements Prepared {}

        record Refused(Problem problem) implements Prepared {}
    }

    /// The part of a client's append that goes to one partition.
    ///
    /// @param recordIndexes which records of the request it has; empty for all
    private record Share(CheckedBatch batch, List<Integer> recordIndexes) {}

    /// Appends and passes each partition's result to `results`, possibly on other threads or before this returns.
    ///
    /// @param route carries the batches to their partitions
    /// @return the number of results
    int submit(ClientAppend order, AppendRoute route, Consumer<AppendResult.Builder> results) {
        return switch (prepare(order)) {
            case Prepared.Refused(var problem) -> {
                refuse(order, problem, results);
                yield 1;
            }
            case Prepared.Batches(var shares) -> {
                var leaderOnly = Routes.leaderOnly(order.routing());
                for (var share : shares) {
                    route.append(share.batch, leaderOnly, answer -> {
                        share.batch.memory().release();
                        results.accept(result(share, answer));
                    });
                }
                yield shares.size();
            }
        };
    }

    /// Runs the checks that need no leader on plain records for one partition, and appends nothing.
    CompletableFuture<Optional<Problem>> check(ClientAppend order) {
        return switch (prepare(order)) {
            case Prepared.Refused(var problem) -> CompletableFuture.completedFuture(Optional.of(problem));
            case Prepared.Batches(var shares) -> {
                shares.forEach(share -> share.batch.memory().release());
                yield check(shares.getFirst().batch);
            }
        };
    }

    private CompletableFuture<Optional<Problem>> check(CheckedBatch batch) {
        var id = batch.append().id();
        var refusal = batch.schemas().isPresent()
                ? appends.schemas()
                        .refusal(batch.schemas().get(), batch.append().deadlineNanos())
                : CompletableFuture.completedFuture(Optional.<AppendRefusal>empty());
        var importing = topics.image()
                .topic(id.topicId())
                .filter(topic -> settings.of(topic).logConfig().importing())
                .map(topic -> ServerProblems.importing(topic.name()));
        return refusal.thenApply(found -> found.map(one -> AppendProblems.of(topics, batch.topic(), id, one))
                .or(() -> importing)
                .or(() -> appends.quotas().problem(batch.topic())));
    }

    private AppendResult.Builder result(Share share, LeaderAnswer answer) {
        var result = answers.answer(share.batch.topic(), share.batch.append().id(), answer);
        return share.recordIndexes.isEmpty() ? result : result.addAllRecordIndexes(share.recordIndexes);
    }

    /// Returns a future that completes once this broker knows whether the topic exists. The append can then be
    /// submitted. It holds request memory while it waits.
    ///
    /// @return empty if no memory is available; the append is then closed, and `results` has received its only
    ///     result
    Optional<CompletableFuture<Void>> onceKnown(ClientAppend order, Consumer<AppendResult.Builder> results) {
        var known = topics.onceKnown(List.of(new TopicLookup.Named(order.topic(), order.topicId(), order.partition())));
        if (known.isDone()) {
            return Optional.of(known);
        }
        var taker = peer.get();
        var sizeBytes = order.sizeBytes();
        var full = memory.tryAcquire(taker, sizeBytes).limit();
        if (full.isPresent()) {
            // Report overload, because it is not yet known whether the topic exists.
            refuse(order, ServerProblems.overloaded(full.get()), results);
            return Optional.empty();
        }
        return Optional.of(known.thenRun(() -> memory.release(taker, sizeBytes)));
    }

    private static void refuse(ClientAppend order, Problem problem, Consumer<AppendResult.Builder> results) {
        order.close();
        results.accept(AppendAnswers.notAppended(order.partition(), problem).toBuilder());
    }

    private Prepared prepare(ClientAppend order) {
        var mistake = closedTopic(order).or(order::mistake).or(() -> foreignProducer(order));
        if (mistake.isPresent()) {
            return new Prepared.Refused(mistake.get());
        }
        return switch (topics.find(order.topic(), order.topicId(), order.partition())) {
            case TopicLookup.Found.Nothing(var problem) -> new Prepared.Refused(problem);
            case TopicLookup.Found.Topic(var topic) ->
                order.batch()
                        .map(batch -> admit(order, topic, batch))
                        .orElseGet(() ->
                                encodeInMemory(order, topic, order.records().orElseThrow()));
        };
    }

    private Optional<Problem> closedTopic(ClientAppend order) {
        var client = peer.get();
        if (!BatchAppends.mayWrite(
                client, order.topic(), order.expectedBaseOffset().isPresent())) {
            return Optional.of(ServerProblems.internalTopic(order.topic()));
        }
        return client.isPresent() && StorageQuotas.isCheckedAtOrigin(order.transactionalId())
                ? appends.quotas().problem(order.topic())
                : Optional.empty();
    }

    private Optional<Problem> foreignProducer(ClientAppend order) {
        if (order.batch().isPresent()) {
            return appends.foreignProducer(peer.get(), order.batch().get(), order.isTransactional());
        }
        return order.producer()
                .flatMap(given -> given.getClientId().isEmpty()
                        ? appends.foreignProducer(peer.get(), given.getProducerId(), order.isTransactional())
                        : appends.foreignName(peer.get(), given.getClientId()));
    }

    private Prepared admit(ClientAppend order, TopicImage topic, ReceivedPayload batch) {
        var id = new TopicPartition(topic.id(), order.partition().orElseThrow());
        return switch (appends.admit(order.append(id, batch, peer.get()))) {
            case BatchAppends.Admission.Refused(var refusal) ->
                new Prepared.Refused(AppendProblems.of(topics, topic.name(), id, refusal));
            case BatchAppends.Admission.Admitted(var checked, var _) ->
                new Prepared.Batches(List.of(new Share(checked, List.of())));
        };
    }

    /// Reserves request memory and encodes the records. The memory is released when the last partition has answered.
    private Prepared encodeInMemory(ClientAppend order, TopicImage topic, RecordList records) {
        var taker = peer.get();
        var sizeBytes = order.sizeBytes();
        var heap = leaseHeap(sizeBytes);
        if (heap.isEmpty()) {
            var advice = appends.account().heap().advice();
            return new Prepared.Refused(ServerProblems.overloaded("heap for requests (" + advice + ")"));
        }
        var full = memory.tryAcquire(taker, sizeBytes).limit();
        if (full.isPresent()) {
            heap.get().close();
            return new Prepared.Refused(ServerProblems.overloaded(full.get()));
        }
        Prepared prepared;
        try {
            var indexes = indexes(order, topic, records);
            prepared = encode(
                    order, topic, indexes, new MemoryShare(memory, taker, sizeBytes, indexes.size(), heap.get()));
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("an append to topic '{}' could not be prepared", order.topic(), e);
            prepared = new Prepared.Refused(ServerProblems.internal("the append failed: see the broker's log"));
        }
        if (prepared instanceof Prepared.Refused) {
            memory.release(taker, sizeBytes);
            heap.get().close();
        }
        return prepared;
    }

    /// Unlike encoded batches, plain records are on the heap, once parsed and once encoded. So they share the heap that
    /// the node's state leaves. Small appends take no lease, and count only through their sum. It never waits.
    private Optional<WorkMemory.Lease> leaseHeap(long sizeBytes) {
        var work = appends.account().work();
        long others = memory.bytesInUse();
        return others > 0 && HEAP_COPIES * (others + sizeBytes) > work.roomBytes()
                ? Optional.empty()
                : work.take((work.isTight() ? HEAP_COPIES_MAX : HEAP_COPIES) * sizeBytes, Duration.ZERO);
    }

    /// Returns the record indexes for each partition. An empty list means all records.
    private SortedMap<Integer, List<Integer>> indexes(ClientAppend order, TopicImage topic, RecordList records) {
        if (order.partition().isPresent()) {
            return new TreeMap<>(Map.of(order.partition().getAsInt(), List.of()));
        }
        var indexes = chooser.choose(records, topic.partitions().size());
        return indexes.size() == 1 ? new TreeMap<>(Map.of(indexes.firstKey(), List.of())) : indexes;
    }

    private Prepared encode(
            ClientAppend order, TopicImage topic, SortedMap<Integer, List<Integer>> indexes, MemoryShare share) {
        var records = order.records().orElseThrow();
        var config = settings.of(topic);
        var compression = RecordCodec.compression(order.compression())
                .or(config::compression)
                .orElse(Compression.NONE);
        long nowMillis = appends.nowMillis();
        var encoder = new RecordEncoder(
                config.logConfig(),
                BatchAppends.limits(config.logConfig(), peer.get(), order.isTransactional()),
                nowMillis);
        List<Share> shares = new ArrayList<>();
        for (var each : indexes.entrySet()) {
            var chosen = each.getValue().isEmpty()
                    ? records.getRecordsList()
                    : each.getValue().stream().map(records::getRecords).toList();
            var batch = new RecordBatchBuilder(compression, RecordCodec.expectedBatchBytes(chosen));
            order.producer().map(Sequence::of).ifPresent(sequence -> sequence.stamp(batch));
            if (order.isTransactional()) {
                batch.transactional();
            }
            switch (encoder.encode(chosen, batch)) {
                case RecordEncoder.Encoded.Refused(var problem) -> {
                    return new Prepared.Refused(problem);
                }
                case RecordEncoder.Encoded.Batch(var bytes) -> {
                    var append = order.append(new TopicPartition(topic.id(), each.getKey()), bytes, peer.get());
                    var schemas = SchemaGate.collector(config, append.peer(), append.transactionalId())
                            .map(named -> named.addAll(chosen));
                    var checked = new CheckedBatch(append, topic.name(), chosen.size(), share, schemas);
                    shares.add(new Share(checked, each.getValue()));
                }
            }
        }
        return new Prepared.Batches(shares);
    }
}
