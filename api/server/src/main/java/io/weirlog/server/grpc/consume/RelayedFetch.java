package io.weirlog.server.grpc.consume;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Timers;
import io.weirlog.server.partition.IsolationLevel;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.relay.Routes;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RecordForm;
import io.weirlog.v1.Routing;
import io.weirlog.wire.DataPlane;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Payload;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A Fetch from partitions that other brokers lead, or some of them.
///
/// If one broker leads all partitions, it gets the whole request and does the waiting. With several leaders, only this
/// broker knows the total size, so it fetches from each without waiting. If that yields too little, it long-polls all
/// of them for new records and then fetches again.
/// ```
/// look at all -> enough, time over, a problem -> answer
///      ^  |
///      |  too little -> wait for any of them, or for the end of the time
///      +------------------+
/// ```
/// Other brokers send encoded batches, which are decoded here if the client wants plain records. Only pages are decoded
/// by the leader, or the same batch would travel once for each. All work runs on the task's sequential executor.
final class RelayedFetch {
    /// How long a leader may take beyond the requested wait. After that its partitions report an unresponsive leader.
    private static final long ANSWER_MILLIS_MAX = 1_000;
    /// The minimum wait for a partition to get a leader, even if the client asked for a shorter wait.
    private static final long LEADER_MILLIS_MIN = 1_000;

    private final TopicLookup topics;
    private final ReplicaManager partitions;
    private final FetchReader reader;
    private final FetchTask task;
    private final Relay relay;
    private final DataPlane methods;
    private final long deadlineNanos;
    private final long leaderDeadlineNanos;
    /// The request indexes of the partitions whose read from the local replica has failed.
    private final Set<Integer> notHere = new HashSet<>();

    private final List<ReplicaManager.Watch> watches = new ArrayList<>();
    private final List<CompletableFuture<?>> asked = new ArrayList<>();
    private boolean waiting;
    /// The number of the newest fetch round. Results of earlier rounds are discarded.
    private int round;
    private boolean hurried;
    private boolean over;

    RelayedFetch(
            TopicLookup topics,
            ReplicaManager partitions,
            FetchReader reader,
            FetchTask task,
            Relay relay,
            DataPlane methods) {
        this.topics = topics;
        this.partitions = partitions;
        this.reader = reader;
        this.task = task;
        this.relay = relay;
        this.methods = methods;
        var now = System.nanoTime();
        var waitMillis = task.waitMillisMax();
        this.deadlineNanos = now + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        this.leaderDeadlineNanos = now + TimeUnit.MILLISECONDS.toNanos(Math.max(waitMillis, LEADER_MILLIS_MIN));
    }

    void begin() {
        task.onEnd(() -> task.execute(this::end));
        task.execute(this::look);
        if (millisLeft() > 0) {
            task.onDrain(this::hurry);
        }
    }

    /// Stops waiting and answers with the records that are available.
    private void hurry() {
        if (!hurried) {
            hurried = true;
            look();
        }
    }

    private void end() {
        over = true;
        stopWaiting();
    }

    private void stopWaiting() {
        waiting = false;
        watches.forEach(ReplicaManager.Watch::close);
        watches.clear();
        asked.forEach(each -> each.cancel(false));
        asked.clear();
    }

    /// Groups the partitions by the broker to ask. An empty key stands for this broker.
    private Map<Optional<BrokerId>, List<Integer>> byBroker() {
        Map<Optional<BrokerId>, List<Integer>> byBroker = new HashMap<>();
        for (int i = 0; i < task.request().getPartitionsCount(); i++) {
            byBroker.computeIfAbsent(brokerOf(i), _ -> new ArrayList<>()).add(i);
        }
        return byBroker;
    }

    private Optional<BrokerId> brokerOf(int index) {
        var wanted = task.request().getPartitions(index);
        var leader = topics.ledElsewhere(wanted.getTopic(), wanted.getPartition());
        var fromFollower = !task.request().getRack().isEmpty() && !notHere.contains(index);
        return fromFollower && leader.isPresent() && isInSync(wanted) ? Optional.empty() : leader;
    }

    private boolean isInSync(FetchPartition wanted) {
        return topics.image()
                .topic(wanted.getTopic())
                .filter(topic -> partitions.isInSync(new TopicPartition(topic.id(), wanted.getPartition())))
                .isPresent();
    }

    private long millisLeft() {
        return hurried ? 0 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
    }

    /// Starts a round that fetches from all brokers involved.
    private void look() {
        if (over) {
            return;
        }
        stopWaiting();
        var byBroker = byBroker();
        var waits = byBroker.size() == 1 ? millisLeft() : 0;
        var leaderWaits = waits > 0 && !byBroker.containsKey(Optional.<BrokerId>empty());
        var number = ++round;
        var found = new @Nullable FetchedEntry[task.request().getPartitionsCount()];
        List<CompletableFuture<Void>> rounds = new ArrayList<>();
        byBroker.forEach((broker, indexes) -> rounds.add(
                broker.map(id -> lookAt(id, indexes, waits, found)).orElseGet(() -> lookHere(indexes, found))));
        var _ = Futures.all(rounds).thenRun(() -> task.execute(() -> judge(number, leaderWaits, entries(found))));
    }

    private static List<FetchedEntry> entries(@Nullable FetchedEntry[] found) {
        List<FetchedEntry> entries = new ArrayList<>(found.length);
        for (var entry : found) {
            if (entry != null) {
                entries.add(entry);
            }
        }
        return entries;
    }

    private CompletableFuture<Void> lookHere(List<Integer> indexes, @Nullable FetchedEntry[] found) {
        var wanted = indexes.stream().map(task.request()::getPartitions).toList();
        return reader.read(wanted, share(indexes)).thenAccept(entries -> {
            for (int i = 0; i < indexes.size(); i++) {
                found[indexes.get(i)] = entries.get(i);
            }
        });
    }

    private CompletableFuture<Void> lookAt(
            BrokerId broker, List<Integer> indexes, long waitMillis, @Nullable FetchedEntry[] found) {
        var request = request(indexes, waitMillis, waitMillis == 0 ? 0 : task.bytesWanted(), share(indexes));
        return ask(broker, request, waitMillis).handle((answer, failure) -> {
            var entries = answer == null || answer.payloads().size() != indexes.size()
                    ? failed(broker, indexes, failure)
                    : entries(answer);
            for (int i = 0; i < indexes.size(); i++) {
                found[indexes.get(i)] = entries.get(i);
            }
            return null;
        });
    }

    private static List<FetchedEntry> entries(Framed<FetchResponse> answer) {
        List<FetchedEntry> entries = new ArrayList<>();
        for (int i = 0; i < answer.payloads().size(); i++) {
            entries.add(new FetchedEntry(
                    answer.message().getPartitions(i), answer.payloads().get(i)));
        }
        return entries;
    }

    private List<FetchedEntry> failed(BrokerId broker, List<Integer> indexes, @Nullable Throwable failure) {
        var problem = Relay.problem(
                broker, failure == null ? new IllegalStateException("it sent an unexpected response") : failure);
        return indexes.stream().map(index -> failed(index, problem)).toList();
    }

    private FetchedEntry failed(int index, Problem problem) {
        var wanted = task.request().getPartitions(index);
        var entry = FetchedPartition.newBuilder()
                .setTopic(wanted.getTopic())
                .setPartition(wanted.getPartition())
                .setProblem(problem);
        topics.image()
                .topic(wanted.getTopic())
                .flatMap(topic -> topics.leader(new TopicPartition(topic.id(), wanted.getPartition())))
                .ifPresent(entry::setLeader);
        return new FetchedEntry(entry.build(), Payload.NONE);
    }

    private CompletableFuture<Framed<FetchResponse>> ask(BrokerId broker, FetchRequest request, long waitMillis) {
        var previous = task.context().attach();
        try {
            // A fetch without a wait is not given up, because that would fail the partitions that have not moved.
            var answer = relay.askLeader(
                    RelayedRpc.FETCH,
                    broker,
                    () -> waitMillis == 0 || leadsAll(broker, request),
                    methods.fetch(),
                    request,
                    waitMillis + ANSWER_MILLIS_MAX);
            asked.add(answer);
            return answer;
        } finally {
            task.context().detach(previous);
        }
    }

    private boolean leadsAll(BrokerId broker, FetchRequest request) {
        return request.getPartitionsList().stream()
                .allMatch(wanted -> topics.isLedBy(broker, wanted.getTopic(), wanted.getPartition()));
    }

    private FetchRequest request(List<Integer> indexes, long waitMillis, int bytesMin, int bytesMax) {
        var request = task.request().toBuilder()
                .clearPartitions()
                .setIsolation(IsolationLevel.of(task.request().getIsolation()).message())
                .setForm(reader.wantsPages() ? RecordForm.RECORD_FORM_RECORDS : RecordForm.RECORD_FORM_BATCHES)
                .setRouting(Routing.ROUTING_LEADER_ONLY)
                .setMinBytes(bytesMin)
                .setMaxBytes(reader.wantsPages() ? (int) Math.max(1, reader.withinHeap(bytesMax)) : bytesMax)
                .setMaxWait(ProtoTimes.duration(waitMillis));
        indexes.forEach(index -> request.addPartitions(task.request().getPartitions(index)));
        return request.build();
    }

    /// Returns these partitions' proportional share of the response's size limit.
    private int share(Collection<Integer> indexes) {
        var share = (long) task.bytesMax() * indexes.size() / task.request().getPartitionsCount();
        return (int) Math.max(1, share);
    }

    /// @param waited whether a single remote leader was asked to do the waiting
    private void judge(int number, boolean waited, List<FetchedEntry> entries) {
        if (over || number != round || entries.size() < task.request().getPartitionsCount()) {
            entries.forEach(FetchedEntry::close);
            return;
        }
        asked.clear();
        var bytes = entries.stream().mapToLong(FetchedEntry::sizeBytes).sum();
        var elsewhere = noteElsewhere(entries);
        var problem = entries.stream()
                .map(FetchedEntry::partition)
                .anyMatch(each -> each.hasProblem() && !Routes.goesElsewhere(each.getProblem()));
        var now = System.nanoTime();
        var awaitsLeader = elsewhere && bytes == 0 && !problem && now - leaderDeadlineNanos < 0;
        var awaitsArchive = task.waitMillisMax() == 0
                && now - deadlineNanos < TimeUnit.MILLISECONDS.toNanos(FetchTask.ARCHIVE_MILLIS_MAX)
                && reader.awaitsArchive(entries);
        if (!hurried && (awaitsLeader || awaitsArchive)) {
            entries.forEach(FetchedEntry::close);
            later(Routes.BACKOFF_MILLIS);
        } else if (elsewhere
                || problem
                || bytes >= task.bytesWanted()
                || reader.mustGoOn(entries)
                || hurried
                || now - deadlineNanos >= 0) {
            answer(entries);
        } else if (waited || entries.stream().anyMatch(reader::isComing)) {
            // Back off before the next round, because a stopping leader answers without waiting.
            entries.forEach(FetchedEntry::close);
            later(Math.min(millisLeft(), Routes.BACKOFF_MILLIS));
        } else {
            entries.forEach(FetchedEntry::close);
            await(entries);
        }
    }

    private boolean noteElsewhere(List<FetchedEntry> entries) {
        var any = false;
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).goesElsewhere()) {
                notHere.add(i);
                any = true;
            }
        }
        return any;
    }

    private void answer(List<FetchedEntry> entries) {
        end();
        for (var entry : entries) {
            if (entry.readTo().isEmpty() && entry.sizeBytes() > 0) {
                relay.passedOn(RelayedRpc.FETCH, entry.sizeBytes());
            }
        }
        task.answer(FetchedEntry.response(reader.fitted(entries, task.bytesMax())));
    }

    private void later(long millis) {
        waiting = true;
        if (!Timers.trySchedule(relay.timers(), Math.max(1, millis), () -> task.execute(this::lookAgain))) {
            end();
        }
    }

    /// Backs off before the next round. A stopping leader answers without waiting, and may lead for a while yet.
    private void lookLater() {
        if (waiting) {
            later(Math.min(millisLeft(), Routes.BACKOFF_MILLIS));
        }
    }

    private static boolean isEmpty(Framed<FetchResponse> answer) {
        return answer.payloads().stream().allMatch(payload -> payload.length() == 0)
                && answer.message().getPartitionsList().stream().noneMatch(FetchedPartition::hasProblem);
    }

    private void lookAgain() {
        if (waiting) {
            look();
        }
    }

    /// Waits until one of the brokers has new records, or the fetch times out.
    private void await(List<FetchedEntry> entries) {
        later(millisLeft());
        byBroker().forEach((broker, indexes) -> {
            if (broker.isEmpty()) {
                indexes.forEach(index ->
                        watches.add(reader.watch(partitions, entries.get(index), () -> task.execute(this::lookAgain))));
            } else {
                // The records seen so far were not enough, so wait for records after them.
                var request = request(indexes, millisLeft(), 1, 1).toBuilder().setForm(RecordForm.RECORD_FORM_BATCHES);
                for (int i = 0; i < indexes.size(); i++) {
                    var seen = entries.get(indexes.get(i)).partition();
                    request.setPartitions(
                            i,
                            request.getPartitions(i).toBuilder()
                                    .setOffset(Math.max(seen.getNextOffset(), reader.end(seen)))
                                    .clearLastLeaderEpoch());
                }
                var _ = ask(broker.get(), request.build(), millisLeft()).whenComplete((answer, _) -> {
                    var nothing = answer != null && isEmpty(answer);
                    if (answer != null) {
                        answer.close();
                    }
                    task.execute(nothing ? this::lookLater : this::lookAgain);
                });
            }
        });
    }
}
