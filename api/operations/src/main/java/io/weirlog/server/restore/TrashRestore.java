package io.weirlog.server.restore;

import io.weirlog.common.Durability;
import io.weirlog.common.TopicId;
import io.weirlog.internal.v1.ReadTrashRequest;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.core.TopicRules;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.server.trash.PieceReader;
import io.weirlog.server.trash.TrashedPartition;
import io.weirlog.server.trash.TrashedTopic;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.MissingCause;
import io.weirlog.v1.MissingRange;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.RestoredPartition;
import io.weirlog.v1.RestoredTopic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies one entry of the trash into a new topic (ADR 67): the source's configs, the topic with `importing=true`, the
/// records, the readers, and the opening. Each step may be repeated, also by another broker at the same time.
final class TrashRestore {
    private static final Logger LOG = LoggerFactory.getLogger(TrashRestore.class);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int PARTITIONS_AT_ONCE = 4;
    private static final int READ_BYTES = 1 << 20;
    private static final int MISSING_RANGES_MAX = 100;

    private final TrashApi.Parts parts;
    private final ClusterCalls calls;
    private final Caller caller;
    private final RestoreTrashRequest request;
    private final Map<String, String> requested = new TreeMap<>();
    private final String name;

    /// The ranges that turned out to be unreadable, by partition.
    private final Map<Integer, List<TrashedPartition.Gap>> unread = new ConcurrentHashMap<>();

    private TrashedTopic source;
    private NewTopic topic;
    /// The log ends of the new topic before this attempt, by partition.
    private List<Long> positions = List.of();
    /// The partitions of a live source whose latest deleted records may be only on an absent broker.
    private List<Integer> doubtful = List.of();

    // The run's monitor guards these three fields and the responses.
    private final Set<String> notes = new HashSet<>();
    private final RestoreProgress.Builder progress =
            RestoreProgress.newBuilder().setTopicsTotal(1);
    private long reportedNanos = System.nanoTime() - PROGRESS_NANOS;

    record Caller(CallRights rights, RequestOrigin origin, Consumer<RestoreResponse> responses) {}

    /// @throws ProblemException if the request is invalid
    TrashRestore(
            TrashApi.Parts parts, ClusterCalls calls, Caller caller, RestoreTrashRequest request, TrashedTopic source) {
        this.parts = parts;
        this.calls = calls;
        this.caller = caller;
        this.request = request;
        this.source = source;
        name = request.getNewName().isEmpty()
                ? source.target().map(TopicImage::name).orElseGet(source::freeName)
                : request.getNewName();
        request.getConfigsMap().forEach((key, value) -> requested.put(key, TopicConfigs.plain(key, value)));
        var problems = new ArrayList<>(TopicConfigs.problems(requested));
        if (requested.containsKey(TopicConfigs.IMPORTING)) {
            problems.add(TopicConfigs.IMPORTING + ": a restore sets this config itself");
        }
        if (!problems.isEmpty()) {
            throw ProblemException.invalid(BackupFolder.some(problems));
        }
        if (ReservedTopics.contains(name)) {
            throw new ProblemException(ServerProblems.internalTopic(name));
        }
        authorize();
        topic = newTopic(_ -> {});
    }

    private void authorize() {
        var from = source.topic().name();
        var needs = new ArrayList<RequiredPermission>(List.of(
                RequiredPermission.topic(Operation.READ, from),
                RequiredPermission.topic(Operation.DELETE, from),
                new RequiredPermission.Either(
                        RequiredPermission.topic(Operation.CREATE, name),
                        RequiredPermission.cluster(Operation.CREATE))));
        if (resetsSource()) {
            needs.add(RequiredPermission.topic(Operation.ALTER_CONFIGS, from));
        }
        needs.forEach(need -> ProblemException.throwIfPresent(caller.rights().lastingRefusal(need)));
    }

    private boolean resetsSource() {
        return !source.isDeleted()
                && !request.getKeepSourceConfigs()
                && !source.formerConfigs().isEmpty();
    }

    private NewTopic newTopic(Consumer<String> notes) {
        var target = source.target();
        if (target.isPresent()) {
            var begun = target.get();
            int partitions =
                    Math.min(begun.partitions().size(), source.partitions().size());
            return new NewTopic(begun.name(), begun.id(), partitions, begun.replicationFactor(), Map.of());
        }
        var configs = source.configs(name, requested, source.holdings().nowMillis(), notes);
        int wanted = source.topic().replicationFactor();
        int factor = Math.max(1, TopicRules.placeableReplicas(source.image().state(), wanted, configs));
        if (factor < wanted) {
            notes.accept(
                    "topic %s gets %s replicas instead of %s, for want of brokers".formatted(name, factor, wanted));
        }
        var id = RestoredTopics.trashId(source.topic().id(), source.isDeleted());
        return new NewTopic(name, id, source.partitions().size(), factor, configs);
    }

    /// @param others how many other entries the request's name has
    void run(int others) {
        var result = RestoredTopic.newBuilder().setName(name);
        if (others > 0) {
            note("the trash has %s more of this name. This restore takes the one with the id %s"
                    .formatted(others, source.topic().id()));
        }
        try {
            plan();
            if (!request.getValidateOnly()) {
                carryOut();
            }
            noteDroppedJobs();
            result.setState(
                    request.getValidateOnly()
                            ? RestoreState.RESTORE_STATE_PLANNED
                            : RestoreState.RESTORE_STATE_RESTORED);
        } catch (ProblemException e) {
            calls.checkCancelled();
            if (parts.newestImage()
                    .topic(topic.topicId())
                    .filter(one -> !RestoredTopics.isImporting(one))
                    .isPresent()) {
                result.setState(RestoreState.RESTORE_STATE_RESTORED_BEFORE);
            } else {
                result.setState(RestoreState.RESTORE_STATE_FAILED)
                        .setFailure(e.problem().getMessage());
            }
        }
        numbers().forEach(partition -> result.addPartitions(describe(partition)));
        send(RestoreResponse.newBuilder().setTopic(result.setReplicationFactor(topic.replicationFactor())));
    }

    /// The trash drops delayed jobs for lack of space. The movers count them only by the name of their topic.
    private void noteDroppedJobs() {
        var image = parts.image();
        if (!source.isDeleted() || DelayedTopic.TOPIC.in(image).isEmpty()) {
            return;
        }
        var from = source.topic().name();
        var dropped = parts.census().apply(image).map(census -> census.dropped().getOrDefault(from, 0L));
        if (dropped.isEmpty()) {
            note("the brokers could not count whether they have dropped delayed jobs of topic " + from);
        } else if (dropped.get() > 0) {
            note("delayed jobs of deleted topics named %s that were dropped, and do not come back: %s"
                    .formatted(from, dropped.get()));
        }
    }

    private Stream<Integer> numbers() {
        return IntStream.range(0, topic.partitions()).boxed();
    }

    private TrashedPartition partition(int number) {
        return source.partitions().get(number);
    }

    private long position(int partition) {
        return partition < positions.size() ? positions.get(partition) : 0;
    }

    private long remainingBytes() {
        return numbers()
                .mapToLong(one -> partition(one).bytesFrom(position(one)))
                .sum();
    }

    /// Refuses a restore that cannot succeed, before anything changes.
    private void plan() {
        topic = newTopic(this::note);
        if (!topic.name().equals(name)) {
            throw RestoreProblems.refused(
                    "an unfinished restore has created topic %s: continue it under that name, or delete that topic"
                            .formatted(topic.name()));
        }
        source.target()
                .ifPresent(target -> positions = ClusterCalls.concurrently(
                        numbers().toList(), partition -> new PartitionCopy(calls, target, partition).logEnd()));
        if (resetsSource()) {
            note("topic %s gets its former configs back: %s"
                    .formatted(source.topic().name(), source.formerConfigs()));
            ClusterCalls.requireAccepted(source.image().dryRun(reset()));
        }
        if (source.isDeleted()
                && TopicConfigs.effective(source.topic().configs()).isTiered()) {
            note("the trash has only the records that were on the disks. `weirlog archive restore` also brings back"
                    + " older ones");
        }
        requireComplete();
        ClusterCalls.requireAccepted(source.image().dryRun(begin(false)));
        if (!source.holdings().haveRoom(remainingBytes(), topic.replicationFactor())) {
            throw RestoreProblems.refused("the brokers' disks lack the room for %s copies of %s bytes"
                    .formatted(topic.replicationFactor(), remainingBytes()));
        }
    }

    private void requireComplete() {
        var losing =
                numbers().filter(one -> partition(one).losesFrom(position(one))).toList();
        var absent = source.absentReplicas();
        if (!losing.isEmpty() && !request.getAcceptLoss()) {
            throw RestoreProblems.refused("records of partitions %s %s, or restore all other records with --accept-loss"
                    .formatted(
                            BackupFolder.some(
                                    losing.stream().map(Object::toString).toList()),
                            absent.isEmpty()
                                    ? "have left the trash of all brokers. Look for a backup"
                                    : "may be only on brokers " + absent + ". Start those"));
        }
        var silent = source.holdings().absent();
        doubtful = source.isDeleted() || silent.isEmpty()
                ? List.of()
                : source.mayHaveLater(TrashApi.logStarts(calls, source.topic()));
        if (!doubtful.isEmpty()) {
            note("the copy may lack deleted records of partitions %s. Restore the entry again when brokers %s are back"
                    .formatted(
                            BackupFolder.some(
                                    doubtful.stream().map(Object::toString).toList()),
                            silent));
        }
        if (lacksRecords()) {
            note("the entry stays in the trash, because "
                    + (silent.isEmpty() ? "the copy lacks records" : "brokers " + silent + " may have more records"));
        }
    }

    private boolean lacksRecords() {
        // The source may have got more partitions, and been deleted, since the copy was created.
        return (source.isDeleted() && topic.partitions() < source.partitions().size())
                || !doubtful.isEmpty()
                || numbers()
                        .anyMatch(one ->
                                partition(one).mayHaveMore() || partition(one).losesFrom(position(one)));
    }

    /// A former value that the topic would inherit anyway is not stored.
    private MetadataCommand reset() {
        var set = new TreeMap<>(source.formerConfigs());
        var own = new TreeMap<>(source.topic().configs());
        own.keySet().removeAll(set.keySet());
        var inherited = TopicConfigs.effective(own);
        var delete = new HashSet<>(set.keySet());
        delete.removeIf(key -> !inherited.text(key).equals(set.get(key)));
        set.keySet().removeAll(delete);
        return new MetadataCommand.AlterTopicConfigs(
                Uuids.newRequestId(), new TopicRef.ById(source.topic().id()), set, delete);
    }

    private MetadataCommand begin(boolean lacksRecords) {
        return new MetadataCommand.AlterTrash(
                Uuids.newRequestId(),
                new TrashRequest.BeginRestore(source.topic().id(), topic, lacksRecords));
    }

    private void carryOut() {
        LOG.info(
                "restoring the trash of topic {} ({}) as {}",
                source.topic().name(),
                source.topic().id(),
                name);
        create();
        if (resetsSource()) {
            calls.propose(reset());
            // The source may have lost more records since the plan.
            survey();
            requireComplete();
            calls.propose(begin(lacksRecords()));
        }
        var target = target();
        parts.openings().await(target);
        synchronized (this) {
            progress.setBytesTotal(remainingBytes());
        }
        numbers()
                .gather(Gatherers.mapConcurrent(PARTITIONS_AT_ONCE, partition -> copy(target, partition)))
                .forEach(_ -> advance(0));
        awaitDurable();
        if (!request.getWithoutOffsets()) {
            new TrashReaders(calls, parts::image, source, target).run(this::note);
        }
        calls.checkCancelled();
        var erasure = new TrashRequest.Erasure(source.topic().id(), erasedBefore());
        calls.propose(new MetadataCommand.AlterTrash(
                Uuids.newRequestId(),
                new TrashRequest.FinishRestore(
                        erasure,
                        target.id(),
                        source.isDeleted() ? source.image().index() : 0)));
        // The trash forgets a restore when its entry is emptied, and then leaves the complete copy closed.
        if (RestoredTopics.isImporting(target())
                && !(source.isDeleted() && RestoredTopics.isImporting(source.topic()))) {
            calls.propose(new MetadataCommand.AlterTopicConfigs(
                    Uuids.newRequestId(), new TopicRef.ById(target.id()), Map.of(), Set.of(TopicConfigs.IMPORTING)));
        }
        parts.openings().await(target());
        LOG.info("topic {} is restored from the trash", name);
    }

    /// The end of a restore erases its source, and with `durability=page-cache` no append has waited for a sync.
    private void awaitDurable() {
        if (TopicConfigs.effective(target().configs()).durability() == Durability.FSYNC) {
            return;
        }
        var ends = new TreeMap<Integer, Long>();
        numbers()
                .filter(one -> partition(one).end() > 0)
                .forEach(one -> ends.put(one, partition(one).end()));
        calls.retry(() -> {
            var pending = parts.holders().sync(parts.image(), target(), ends);
            if (!pending.isEmpty()) {
                throw new ProblemException(ServerProblems.unavailable(
                        ErrorReason.ERROR_REASON_TIMED_OUT,
                        "brokers " + pending + " have not synced the copy to their disks: repeat the restore"));
            }
            return pending;
        });
    }

    /// Creates the topic, or joins the restore that has just created it.
    private void create() {
        if (source.target().isEmpty()) {
            var wait = caller.origin().admit(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, topic.partitions());
            if (!wait.isZero()) {
                throw new ProblemException(ServerProblems.quotaExceeded(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, wait));
            }
        } else if (!requested.isEmpty()) {
            calls.propose(new MetadataCommand.AlterTopicConfigs(
                    Uuids.newRequestId(), new TopicRef.ById(topic.topicId()), requested, Set.of()));
        }
        var command = begin(lacksRecords());
        var reply = calls.retry(() -> parts.metadata().propose(command).join());
        if (reply instanceof MetadataReply.Rejected && source.target().isEmpty()) {
            survey();
            if (source.target().isPresent()) {
                plan();
                create();
                return;
            }
        }
        ClusterCalls.requireAccepted(reply);
    }

    private void survey() {
        TopicId id = source.topic().id();
        boolean wasDeleted = source.isDeleted();
        source = parts.survey(parts.newestImage(), id.toString(), _ -> true).topics().stream()
                .filter(one -> one.isDeleted() == wasDeleted)
                .findFirst()
                .orElseThrow(() -> RestoreProblems.refused("the entry has left the trash, or its topic was deleted"));
    }

    private TopicImage target() {
        return parts.image()
                .topic(topic.topicId())
                .or(() -> parts.newestImage().topic(topic.topicId()))
                .orElseThrow(() -> RestoreProblems.refused("the topic was deleted during the restore"));
    }

    private int copy(TopicImage target, int number) {
        var partition = partition(number);
        if (partition.end() > position(number)) {
            var copy = new PartitionCopy(calls, target, number);
            copy.beginAt(partition.start());
            copy.run(partition.end(), (from, batches) -> {
                for (var piece : partition.pieces()) {
                    read(number, piece, Math.max(from, piece.start()), batches);
                }
            });
        }
        return number;
    }

    private void read(int number, TrashedPartition.Piece piece, long start, PartitionCopy.Batches batches)
            throws IOException {
        var reader = new PieceReader(piece, (broker, from) -> {
            calls.checkCancelled();
            var read = ReadTrashRequest.newBuilder()
                    .setTopicId(Uuids.bytes(source.topic().id()))
                    .setPartition(number)
                    .setFromOffset(from)
                    .setEndOffset(piece.end())
                    .setMaxBytes(READ_BYTES);
            if (source.isDeleted()) {
                read.setCommittedEndOffset(partition(number).end());
            }
            return parts.holders().read(parts.image(), broker, read);
        });
        for (long from = start; from < piece.end(); ) {
            var response = reader.read(from);
            if (response.isEmpty()) {
                long end = reader.endOfLoss(from);
                giveUp(number, new TrashedPartition.Gap(from, end, true));
                from = end;
                continue;
            }
            var bytes = ByteBuffer.wrap(response.get().getBatches().toByteArray());
            for (int at = bytes.position(); at < bytes.limit(); ) {
                var batch = RecordBatch.at(bytes, at);
                send(batch, from, piece.end(), batches);
                at += batch.sizeBytes();
            }
            advance(bytes.remaining());
            from = response.get().getNextOffset();
        }
    }

    /// A deletion, or another holder's piece, can begin and end inside a batch.
    private static void send(RecordBatch batch, long from, long end, PartitionCopy.Batches batches) throws IOException {
        try {
            var part = batch.baseOffset() >= from && batch.nextOffset() <= end
                    ? batch
                    : RecordBatch.of(new BatchRewriter().part(batch, from, end, PartitionCopy.DECOMPRESSED_BYTES_MAX));
            if (part.recordCount() > 0) {
                batches.accept(part, from);
            }
        } catch (MalformedBatchException e) {
            throw new IOException("the batch at offset " + batch.baseOffset() + " is malformed: " + e.getMessage(), e);
        }
    }

    private void giveUp(int partition, TrashedPartition.Gap gap) {
        boolean isFirst = unread.isEmpty();
        unread.merge(
                partition,
                List.of(gap),
                (old, added) -> Stream.concat(old.stream(), added.stream())
                        .distinct()
                        .limit(MISSING_RANGES_MAX)
                        .toList());
        if (!request.getAcceptLoss()) {
            throw RestoreProblems.refused(
                    "no broker can read the offsets from %s to %s of partition %s: restore all other records with --accept-loss"
                            .formatted(gap.start(), gap.end() - 1, partition));
        }
        if (isFirst) {
            note("the entry stays in the trash, because the copy lacks records");
        }
        calls.propose(begin(true));
    }

    /// A follower can delete records before its leader does, and those must not be erased yet.
    private Map<Integer, Long> erasedBefore() {
        var ends = new TreeMap<Integer, Long>();
        if (!source.isDeleted()) {
            TrashApi.logStarts(calls, source.topic()).forEach((number, logStart) -> {
                if (number < topic.partitions()) {
                    ends.put(number, Math.min(logStart, partition(number).end()));
                }
            });
        }
        return ends;
    }

    private RestoredPartition describe(int number) {
        var partition = partition(number);
        var result = RestoredPartition.newBuilder()
                .setPartition(number)
                .setStartOffset(partition.start())
                .setEndOffset(Math.max(partition.end(), position(number)))
                .setSizeBytes(partition.bytesFrom(0));
        Stream.concat(partition.gapsFrom(position(number)), unread.getOrDefault(number, List.of()).stream())
                .limit(MISSING_RANGES_MAX)
                .forEach(gap -> result.addMissing(MissingRange.newBuilder()
                        .setStartOffset(gap.start())
                        .setEndOffset(gap.end())
                        .setCause(
                                gap.isLoss() ? MissingCause.MISSING_CAUSE_LOST : MissingCause.MISSING_CAUSE_NOT_KEPT)));
        return result.build();
    }

    private synchronized void advance(long bytes) {
        progress.setBytesDone(Math.min(progress.getBytesDone() + bytes, progress.getBytesTotal()));
        if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
            reportedNanos = System.nanoTime();
            send(RestoreResponse.newBuilder().setProgress(progress));
        }
    }

    private synchronized void note(String text) {
        if (notes.add(text)) {
            send(RestoreResponse.newBuilder().setNote(text));
        }
    }

    private synchronized void send(RestoreResponse.Builder response) {
        calls.checkCancelled();
        caller.responses().accept(response.build());
    }
}
