package io.weirlog.kafka.records;

import io.weirlog.replication.ReplicaManager;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/// Remembers a consumer's partitions between its fetches, so that requests and responses list only changes (KIP-227).
///
/// ```
/// due   --a read finds nothing that the client lacks--------------> quiet
/// quiet --it has records, its role ends, or a request names it----> due
/// ```
///
/// A fetch reads only the due partitions. A session has one fetch at a time. The lock is for the partitions' owners,
/// which wake it.
final class FetchSession implements FetchScope {
    /// All partitions become due this often, because a new log start, a nearer replica or a lost right wakes nobody.
    static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The estimated heap of a partition with its watch, apart from its topic's name. An empty session takes as much.
    static final int ENTRY_BYTES = 512;

    private final int id;
    private final BiFunction<FetchedPartition.More, Runnable, ReplicaManager.Watch> watches;
    private final Map<Key, Entry> entries = new LinkedHashMap<>();
    private final SequencedSet<Entry> due = new LinkedHashSet<>();
    private int nextEpoch = FetchMetadata.INITIAL_EPOCH;
    private long sizeBytes = ENTRY_BYTES;
    private long refreshedNanos;
    private byte isolationLevel;
    private boolean woken;
    private @Nullable Runnable waiter;

    /// A partition as requests name it, by its topic's id or name.
    private record Key(Uuid topicId, String topic, int partition) {
        long sizeBytes() {
            return ENTRY_BYTES + 2L * topic.length();
        }

        boolean isOf(FetchTopic other) {
            return topicId.equals(other.topicId()) && topic.equals(other.topic());
        }
    }

    private record Offsets(long logStart, long lastStable, long highWatermark) {
        static Offsets of(PartitionData answer) {
            return new Offsets(answer.logStartOffset(), answer.lastStableOffset(), answer.highWatermark());
        }
    }

    private static final class Entry {
        private final Key key;
        private FetchPartition wanted;
        private @Nullable Offsets sent;
        private ReplicaManager.Watch watch = () -> {};

        Entry(Key key, FetchPartition wanted) {
            this.key = key;
            this.wanted = wanted;
        }

        boolean isNews(PartitionData answer) {
            return answer.records().sizeInBytes() > 0
                    || answer.errorCode() != Errors.NONE.code()
                    || FetchResponse.isPreferredReplica(answer)
                    || FetchResponse.isDivergingEpoch(answer)
                    || !Offsets.of(answer).equals(sent);
        }
    }

    FetchSession(int id, BiFunction<FetchedPartition.More, Runnable, ReplicaManager.Watch> watches, long nowNanos) {
        this.id = id;
        this.watches = watches;
        this.refreshedNanos = nowNanos;
    }

    synchronized int nextEpoch() {
        return nextEpoch;
    }

    synchronized long sizeBytes() {
        return sizeBytes;
    }

    /// Applies the changes of the next request.
    ///
    /// @return false if the session has outgrown `bytesMax`, and must be closed
    synchronized boolean update(FetchRequestData request, long bytesMax, long nowNanos) {
        nextEpoch = FetchMetadata.nextEpoch(nextEpoch);
        for (var topic : request.topics()) {
            for (var wanted : topic.partitions()) {
                // The duplicate lacks unknown tagged fields, whose size the client chooses.
                put(new Key(topic.topicId(), topic.topic(), wanted.partition()), wanted.duplicate());
                if (sizeBytes > bytesMax) {
                    return false;
                }
            }
        }
        if (request.sessionEpoch() != FetchMetadata.INITIAL_EPOCH) {
            request.forgottenTopicsData()
                    .forEach(topic -> topic.partitions()
                            .forEach(number -> forget(new Key(topic.topicId(), topic.topic(), number))));
        }
        if (nowNanos - refreshedNanos >= REFRESH_NANOS || isolationLevel != request.isolationLevel()) {
            refreshedNanos = nowNanos;
            isolationLevel = request.isolationLevel();
            entries.values().forEach(this::makeDue);
        }
        return true;
    }

    private void put(Key key, FetchPartition wanted) {
        var entry = entries.get(key);
        if (entry == null) {
            entry = new Entry(key, wanted);
            entries.put(key, entry);
            sizeBytes += key.sizeBytes();
        }
        entry.wanted = wanted;
        makeDue(entry);
    }

    private void forget(Key key) {
        var entry = entries.remove(key);
        if (entry != null) {
            entry.watch.close();
            due.remove(entry);
            sizeBytes -= key.sizeBytes();
        }
    }

    private void makeDue(Entry entry) {
        entry.watch.close();
        due.add(entry);
    }

    @Override
    public synchronized List<FetchTopic> due() {
        woken = false;
        var topics = new ArrayList<FetchTopic>();
        for (var entry : due) {
            if (topics.isEmpty() || !entry.key.isOf(topics.getLast())) {
                topics.add(new FetchTopic().setTopicId(entry.key.topicId()).setTopic(entry.key.topic()));
            }
            topics.getLast().partitions().add(entry.wanted);
        }
        return topics;
    }

    @Override
    public synchronized boolean hasMoreThan(int read) {
        return entries.size() > read;
    }

    @Override
    public synchronized ReplicaManager.Watch watch(Runnable wake) {
        waiter = wake;
        if (woken) {
            wake.run();
        }
        return this::unwatch;
    }

    private synchronized void unwatch() {
        waiter = null;
    }

    private synchronized void wake(Key key) {
        var entry = entries.get(key);
        if (entry != null && due.add(entry)) {
            woken = true;
            if (waiter != null) {
                waiter.run();
            }
        }
    }

    @Override
    public synchronized void found(FetchTopic topic, FetchedPartition result) {
        var entry = entries.get(
                new Key(topic.topicId(), topic.topic(), result.answer().partitionIndex()));
        if (entry != null && result.more().isPresent() && !entry.isNews(result.answer())) {
            due.remove(entry);
            entry.watch.close();
            entry.watch = watches.apply(result.more().get(), () -> wake(entry.key));
        }
    }

    /// Leaves out the partitions without news. In a session's first response all partitions have some.
    @Override
    public synchronized void sending(FetchResponseData response) {
        response.setSessionId(id);
        for (var topic : response.responses()) {
            topic.partitions()
                    .removeIf(
                            answer -> !tell(new Key(topic.topicId(), topic.topic(), answer.partitionIndex()), answer));
        }
        response.responses().removeIf(topic -> topic.partitions().isEmpty());
    }

    private boolean tell(Key key, PartitionData answer) {
        var entry = entries.get(key);
        if (entry == null || !entry.isNews(answer)) {
            return false;
        }
        entry.sent = Offsets.of(answer);
        if (answer.records().sizeInBytes() > 0) {
            due.addLast(entry); // Otherwise the first partitions could fill every response.
        }
        return true;
    }

    synchronized void close() {
        List.copyOf(entries.keySet()).forEach(this::forget);
    }
}
