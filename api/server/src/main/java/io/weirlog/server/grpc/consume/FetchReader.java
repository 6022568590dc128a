package io.weirlog.server.grpc.consume;

import io.weirlog.common.Futures;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.network.SlicePayload;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.partition.PreferredReplicas;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.FetchedPartitionOrBuilder;
import io.weirlog.v1.RecordForm;
import io.weirlog.wire.Payload;
import io.weirlog.wire.ReceivedPayload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/// Reads for one fetch from the partitions that this broker holds, as they are now.
public final class FetchReader {
    private static final int RECORDS_MAX = 100_000;

    private final TopicLookup topics;
    private final PartitionReader reader;
    private final FetchRequest request;
    private final IsolationLevel isolation;

    public FetchReader(TopicLookup topics, PartitionReader reader, FetchRequest request) {
        this.topics = topics;
        this.reader = reader;
        this.request = request;
        this.isolation = IsolationLevel.of(request.getIsolation());
    }

    boolean wantsRecords() {
        return request.getForm() != RecordForm.RECORD_FORM_BATCHES;
    }

    /// Whether the client limits its plain records, so that it may want only a small part of a batch.
    boolean wantsPages() {
        return wantsRecords()
                && (request.getMaxBytes() > 0
                        || request.getPartitionsList().stream()
                                .anyMatch(wanted -> wanted.getMaxRecords() > 0 || wanted.getMaxBytes() > 0));
    }

    /// See [PartitionReader#decodedBytesMax].
    long withinHeap(long bytesMax) {
        return wantsRecords() ? reader.decodedBytesMax(bytesMax) : bytesMax;
    }

    private boolean removesAborted() {
        return !wantsRecords() && !IsolationLevel.isNamed(request.getIsolation());
    }

    /// Reads the partitions in order. Completes immediately unless a read is refused, in which case this broker first
    /// confirms that it is still the leader.
    ///
    /// @param bytesMax the limit for all partitions together; a first batch may exceed it
    public CompletableFuture<List<FetchedEntry>> read(List<FetchPartition> wanted, long bytesMax) {
        return read(wanted, bytesMax, _ -> Optional.empty());
    }

    /// @param known supplies the entries that need no read, by their index
    CompletableFuture<List<FetchedEntry>> read(
            List<FetchPartition> wanted, long bytesMax, IntFunction<Optional<FetchedEntry>> known) {
        List<CompletableFuture<FetchedEntry>> entries = new ArrayList<>(wanted.size());
        var bytesLeft = withinHeap(bytesMax);
        for (int i = 0; i < wanted.size(); i++) {
            var unchanged = known.apply(i);
            var entry = unchanged.isPresent()
                    ? CompletableFuture.completedFuture(unchanged.get())
                    : read(wanted.get(i), bytesLeft);
            // An incomplete read is a pending refusal, which uses no bytes.
            bytesLeft -= entry.isDone() ? entry.join().spentBytes() : 0;
            entries.add(entry);
        }
        return Futures.all(entries);
    }

    /// Returns the request's entries if this broker leads all its partitions, and it asks for the end of each. See
    /// [PartitionReader#readAtEnd].
    Optional<List<FetchedEntry>> readAtEnds() {
        List<FetchedEntry> entries = new ArrayList<>(request.getPartitionsCount());
        TopicImage topic = null;
        for (int i = 0; i < request.getPartitionsCount(); i++) {
            var wanted = request.getPartitions(i);
            if (topic == null || !haveOneTopic(request.getPartitions(i - 1), wanted)) {
                if (!(find(wanted) instanceof TopicLookup.Found.Topic(var found))) {
                    return Optional.empty();
                }
                topic = found;
            }
            var entry = readAtEnd(topic, wanted);
            if (entry.isEmpty()) {
                return Optional.empty();
            }
            entries.add(entry.get());
        }
        return Optional.of(entries);
    }

    private static boolean haveOneTopic(FetchPartition one, FetchPartition other) {
        return one.getTopic().equals(other.getTopic()) && one.getTopicId().equals(other.getTopicId());
    }

    private Optional<FetchedEntry> readAtEnd(TopicImage topic, FetchPartition wanted) {
        // The metadata must agree with the partition, which cannot give up its role while its disk hangs.
        var leader = topic.partition(wanted.getPartition()).flatMap(PartitionImage::leader);
        if (leader.isEmpty() || !leader.get().equals(topics.self())) {
            return Optional.empty();
        }
        var id = new TopicPartition(topic.id(), wanted.getPartition());
        return reader.readAtEnd(position(id, wanted))
                .map(found -> entry(id, wanted, located(topic, id, wanted), found, 0));
    }

    private TopicLookup.Found find(FetchPartition wanted) {
        return topics.find(wanted.getTopic(), wanted.getTopicId(), OptionalInt.of(wanted.getPartition()));
    }

    private CompletableFuture<FetchedEntry> read(FetchPartition wanted, long bytesLeft) {
        return switch (find(wanted)) {
            case TopicLookup.Found.Nothing(var problem) ->
                CompletableFuture.completedFuture(empty(named(wanted).setProblem(problem)));
            case TopicLookup.Found.Topic(var topic) -> read(topic, wanted, bytesLeft);
        };
    }

    private CompletableFuture<FetchedEntry> read(TopicImage topic, FetchPartition wanted, long bytesLeft) {
        var id = new TopicPartition(topic.id(), wanted.getPartition());
        var entry = located(topic, id, wanted);
        if (bytesLeft <= 0) {
            return CompletableFuture.completedFuture(empty(entry.setNextOffset(wanted.getOffset())));
        }
        var maxBytes = bytesMax(wanted, bytesLeft);
        var reading = reader.read(position(id, wanted), (int) Math.min(maxBytes, Integer.MAX_VALUE));
        return reading.thenApply(outcome -> switch (outcome) {
            case PartitionReader.Outcome.Failed(var problem) -> empty(entry.setProblem(problem));
            case PartitionReader.Outcome.Data(var found) -> entry(id, wanted, entry, found, maxBytes);
        });
    }

    private static FetchedPartition.Builder named(FetchPartition wanted) {
        return FetchedPartition.newBuilder().setTopic(wanted.getTopic()).setPartition(wanted.getPartition());
    }

    /// Begins an entry that names the brokers to read from.
    private FetchedPartition.Builder located(TopicImage topic, TopicPartition id, FetchPartition wanted) {
        var entry = named(wanted);
        topic.partition(id.partition()).flatMap(topics::leader).ifPresent(entry::setLeader);
        if (!request.getRack().isEmpty()) {
            new PreferredReplicas(topics).in(request.getRack(), id).ifPresent(entry::setPreferredReplica);
        }
        return entry;
    }

    private PartitionReader.Wanted position(TopicPartition id, FetchPartition wanted) {
        var lastEpoch = wanted.hasLastLeaderEpoch() ? OptionalInt.of(wanted.getLastLeaderEpoch()) : OptionalInt.empty();
        return new PartitionReader.Wanted(
                wanted.getTopic(),
                id,
                wanted.getOffset(),
                lastEpoch,
                !request.getRack().isEmpty(),
                isolation);
    }

    private static FetchedEntry empty(FetchedPartition.Builder entry) {
        return new FetchedEntry(entry.build(), Payload.NONE);
    }

    private FetchedEntry entry(
            TopicPartition id,
            FetchPartition wanted,
            FetchedPartition.Builder entry,
            PartitionReadResult.Data found,
            long maxBytes) {
        var slice = found.slice();
        entry.setLogStartOffset(found.logStartOffset().value())
                .setHighWatermark(found.toldWatermark().value())
                .setLastStableOffset(found.toldStableOffset().value())
                .setNextOffset(Math.max(wanted.getOffset(), slice.nextOffset().value()));
        var end = switch (isolation) {
            case READ_UNCOMMITTED -> found.highWatermark();
            case READ_COMMITTED -> found.lastStableOffset();
        };
        var readTo = Optional.of(new FetchedEntry.End(id, end));
        var aborted = AbortedBatches.ofLog(found.aborted());
        if (removesAborted() && !aborted.isEmpty()) {
            try (slice) {
                var bytes = ByteBuffer.allocate(slice.length());
                var problem = reader.copy(id, slice, bytes);
                if (problem.isPresent()) {
                    return empty(entry.setProblem(problem.get()).setNextOffset(wanted.getOffset()));
                }
                var kept = aborted.removeFrom(bytes, wanted.getOffset(), entry.getNextOffset());
                return new FetchedEntry(entry.build(), kept, readTo, found.download(), 0);
            }
        }
        if (!wantsRecords()) {
            if (!aborted.isEmpty()) {
                entry.addAllAbortedTransactions(aborted.transactions());
            }
            return new FetchedEntry(entry.build(), new SlicePayload(slice), readTo, found.download(), 0);
        }
        try (slice) {
            if (slice.length() > 0) {
                var room = new BatchDecoder.Room(recordsMax(wanted), maxBytes, false);
                var records = new RecordMessages();
                put(reader.decode(id, slice, aborted, wanted.getOffset(), room, records), records, entry);
            }
            boolean isCut = isFull(wanted, entry)
                    || entry.getNextOffset() < slice.nextOffset().value();
            return new FetchedEntry(entry.build(), Payload.NONE, readTo, found.download(), isCut ? slice.length() : 0);
        }
    }

    /// Converts another broker's entry from encoded batches to the form that the request asks for.
    ///
    /// @param bytesMax the size limit of the whole response
    private FetchedEntry inWantedForm(FetchPartition wanted, FetchedEntry entry, long bytesMax) {
        var id = topics.image()
                .topic(wanted.getTopic())
                .map(topic -> new TopicPartition(topic.id(), wanted.getPartition()));
        var aborted = AbortedBatches.of(entry.partition().getAbortedTransactionsList());
        boolean converts = wantsRecords() ? id.isPresent() : removesAborted() && !aborted.isEmpty();
        if (!converts || entry.batches().isEmpty() || !(entry.batches() instanceof ReceivedPayload batches)) {
            return entry;
        }
        try (entry) {
            var decoded = entry.partition().toBuilder().clearAbortedTransactions();
            if (!wantsRecords()) {
                return new FetchedEntry(
                        decoded.build(), aborted.removeFromCopy(batches, wanted.getOffset(), decoded.getNextOffset()));
            }
            var room = new BatchDecoder.Room(
                    recordsMax(wanted), bytesMax(wanted, reader.decodedBytesMax(bytesMax)), false);
            var source = new BatchDecoder.Source(
                    id.orElseThrow(), batches.buffer(), aborted, wanted.getOffset(), decoded.getNextOffset());
            var records = new RecordMessages();
            put(reader.decode(source, room, records), records, decoded);
            return new FetchedEntry(decoded.build(), Payload.NONE);
        }
    }

    private static boolean isFull(FetchPartition wanted, FetchedPartitionOrBuilder entry) {
        return wanted.getMaxRecords() > 0 && entry.getRecords().getRecordsCount() == wanted.getMaxRecords();
    }

    private static int recordsMax(FetchPartition wanted) {
        return wanted.getMaxRecords() > 0 ? Math.min(wanted.getMaxRecords(), RECORDS_MAX) : RECORDS_MAX;
    }

    private static long bytesMax(FetchPartition wanted, long ofAll) {
        return wanted.getMaxBytes() > 0 ? Math.min(wanted.getMaxBytes(), ofAll) : ofAll;
    }

    private static void put(PartitionReader.Decoded decoded, RecordMessages records, FetchedPartition.Builder entry) {
        switch (decoded) {
            case PartitionReader.Decoded.Failed(var problem) -> entry.setProblem(problem);
            case PartitionReader.Decoded.Records(var progress) -> {
                entry.setRecords(records.list()).setNextOffset(progress.nextOffset());
                progress.lastEpoch().ifPresent(entry::setLastLeaderEpoch);
            }
        }
    }

    /// Returns whether the reader must fetch again from a later offset instead of waiting. This applies if more records
    /// follow a read that yielded nothing, such as only aborted records. It also applies in the archive, where a
    /// read ends with its block however long it waits, and to plain records that a limit has cut off.
    boolean mustGoOn(List<FetchedEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            var found = entries.get(i).partition();
            if (isFull(request.getPartitions(i), found)
                    || ((entries.get(i).sizeBytes() == 0 || found.hasRecords() || isArchived(found))
                            && found.getNextOffset() > request.getPartitions(i).getOffset()
                            && found.getNextOffset() < end(found))) {
                return true;
            }
        }
        return false;
    }

    private boolean isArchived(FetchedPartition found) {
        return topics.image()
                .topic(found.getTopic())
                .flatMap(topic -> topic.archiveHead(found.getPartition()))
                .filter(head -> found.getNextOffset() <= head.end().value())
                .isPresent();
    }

    /// Whether the answer would be empty only because records are being downloaded, here or at their leader.
    boolean awaitsArchive(List<FetchedEntry> entries) {
        return entries.stream()
                        .allMatch(entry ->
                                entry.sizeBytes() == 0 && !entry.partition().hasProblem())
                && entries.stream().anyMatch(entry -> isComing(entry) && isArchived(entry.partition()))
                && !mustGoOn(entries);
    }

    /// Whether a partition has records before its end that cannot be read yet: its leader is new, and about to
    /// hear from its followers, or it is downloading them.
    boolean isComing(FetchedEntry entry) {
        var found = entry.partition();
        return !found.hasProblem() && entry.sizeBytes() == 0 && found.getNextOffset() < end(found);
    }

    /// Returns the end of the readable range at the request's isolation level.
    long end(FetchedPartition found) {
        return switch (isolation) {
            case READ_UNCOMMITTED -> found.getHighWatermark();
            case READ_COMMITTED -> found.getLastStableOffset();
        };
    }

    /// Runs `wake` once the local replica has more to read than the entry saw.
    ReplicaManager.Watch watch(ReplicaManager partitions, FetchedEntry entry, Runnable wake) {
        if (entry.download().isPresent()) {
            return entry.download().get().watch(wake)::run;
        }
        var readTo = entry.readTo().or(() -> unread(entry.partition()));
        if (readTo.isEmpty()) {
            return () -> {};
        }
        var end = readTo.get();
        return switch (isolation) {
            case READ_UNCOMMITTED -> partitions.watch(end.id(), end.offset(), wake);
            case READ_COMMITTED -> partitions.watchStable(end.id(), end.offset(), wake);
        };
    }

    /// Returns the end of an entry for which the fetch had no room, or which another broker has read.
    private Optional<FetchedEntry.End> unread(FetchedPartition found) {
        return topics.image()
                .topic(found.getTopic())
                .map(topic -> new FetchedEntry.End(
                        new TopicPartition(topic.id(), found.getPartition()), new Offset(found.getHighWatermark())));
    }

    /// Converts the entries to the wanted form and trims them to the response's size limit, in request order. Records
    /// that do not fit are left for the next fetch. Each entry is judged before the next is decoded, because it
    /// may decompress to the whole limit.
    List<FetchedEntry> fitted(List<FetchedEntry> entries, long bytesMax) {
        List<FetchedEntry> fitted = new ArrayList<>(entries.size());
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            var entry = inWantedForm(request.getPartitions(i), entries.get(i), bytesMax);
            if (bytes > 0 && bytes + entry.sizeBytes() > bytesMax) {
                entry.close();
                var later = entry.partition().toBuilder()
                        .clearRecords()
                        .clearLastLeaderEpoch()
                        .setNextOffset(request.getPartitions(i).getOffset());
                fitted.add(new FetchedEntry(later.build(), Payload.NONE));
            } else {
                bytes += entry.sizeBytes();
                fitted.add(entry);
            }
        }
        return fitted;
    }
}
