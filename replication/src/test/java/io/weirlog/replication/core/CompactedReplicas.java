package io.weirlog.replication.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.CompactionMemory;
import io.weirlog.log.OwnerThread;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Real logs that are compacted and follow each other, without brokers around them.
final class CompactedReplicas {
    static final LeaderEpoch EPOCH = new LeaderEpoch(1);
    static final long NOW = 1_700_000_000_000L;
    static final CompactionMemory MEMORY = new CompactionMemory(1 << 20, 0.75, 3, 4);

    private CompactedReplicas() {}

    /// Appends `key=value`, or `key` alone for a tombstone, and closes the segment.
    static void append(PartitionLog log, String... records) throws Exception {
        append(log, EPOCH, records);
    }

    static void append(PartitionLog log, LeaderEpoch epoch, String... records) throws Exception {
        log.beginEpoch(epoch);
        for (var record : records) {
            var parts = record.split("=", 2);
            var builder = new RecordBatchBuilder(Compression.NONE, 100);
            builder.append(
                    NOW, parts[0].getBytes(UTF_8), parts.length == 1 ? null : parts[1].getBytes(UTF_8), List.of());
            log.append(List.of(builder.build()), epoch, NOW);
        }
        log.roll();
    }

    static void clean(PartitionLog log, long nowMillis) throws Exception {
        log.compaction().clean(OwnerThread.Step::run, MEMORY, bytes -> {}, log.logEndOffset(), nowMillis);
    }

    static Map<String, String> contents(PartitionLog log) throws Exception {
        var contents = new TreeMap<String, String>();
        for (var at = log.logStartOffset(); at.isBefore(log.logEndOffset()); ) {
            for (var rest = read(log, at); rest.hasRemaining(); ) {
                var batch = RecordBatch.parse(rest);
                for (var record : RecordReader.readAll(batch, 1 << 20)) {
                    var key = new String(record.key(), UTF_8);
                    if (record.value() == null) {
                        contents.remove(key);
                    } else {
                        contents.put(key, new String(record.value(), UTF_8));
                    }
                }
                at = new Offset(batch.nextOffset());
                rest.position(rest.position() + batch.sizeBytes());
            }
        }
        return contents;
    }

    static ByteBuffer read(PartitionLog log, Offset from) throws Exception {
        try (var slice = ((ReadResult.Slice) log.read(from, 1, log.logEndOffset())).slice()) {
            var bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            return bytes.flip();
        }
    }

    /// Lets one log follow the other, until it has so many batches more, or all.
    static void follow(PartitionLog leader, PartitionLog follower, int batchesMax) throws Exception {
        var options = new FollowerPartition.Options(EPOCH, new BrokerEpoch(1), Durability.PAGE_CACHE, 100);
        var role = new FollowerPartition(options, LogOutline.of(follower), Offset.ZERO, new StreamSession(0), 0);
        var effects = new ArrayDeque<>(role.step(new FollowerEvent.Connected()));
        while (!effects.isEmpty()) {
            switch (effects.remove()) {
                case FollowerEffect.Send(FollowerMessage.Open open) ->
                    effects.addAll(role.step(new FollowerEvent.Received(answer(LogOutline.of(leader), open))));
                case FollowerEffect.CutLog(var end) -> {
                    follower.cuts().truncateTo(end);
                    effects.addAll(role.step(new FollowerEvent.LogCut()));
                }
                case FollowerEffect.StartLogAt(var start) -> {
                    follower.cuts().truncateFullyAndStartAt(start);
                    effects.addAll(role.step(new FollowerEvent.LogCut()));
                }
                case FollowerEffect.NoteDroppedDeletes(var end) ->
                    follower.compaction().deletes().noteUpTo(end);
                default -> {}
            }
        }
        copy(leader, follower, batchesMax);
    }

    /// As above, for one that follows already.
    static void copy(PartitionLog leader, PartitionLog follower, int batchesMax) throws Exception {
        for (var i = 0; i < batchesMax && follower.logEndOffset().isBefore(leader.logEndOffset()); i++) {
            follower.appendAsFollower(read(leader, follower.logEndOffset()));
        }
    }

    private static LeaderMessage answer(LogOutline leader, FollowerMessage.Open open) {
        var session = open.session();
        return switch (DivergenceCheck.of(leader, open.lastEpoch(), open.logEnd(), open.droppedDeletesEnd())) {
            case DivergenceCheck.Prefix() ->
                new LeaderMessage.Accepted(
                        session,
                        new LeaderMessage.Progress(leader.end(), leader.start()),
                        leader.droppedDeletesEnd(),
                        Optional.empty());
            case DivergenceCheck.Diverged(var epoch, var end) -> new LeaderMessage.Diverged(session, epoch, end);
            case DivergenceCheck.StartOver(var start, var common) ->
                new LeaderMessage.StartOver(session, start, common, false);
        };
    }
}
