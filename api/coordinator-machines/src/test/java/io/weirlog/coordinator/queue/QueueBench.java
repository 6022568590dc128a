package io.weirlog.coordinator.queue;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.MovableBudget;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.SiteView;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueEvent;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Settlement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/// A machine with a log that commits at once, and with leaders that answer at once.
final class QueueBench {
    static final String QUEUE = "jobs";

    final SimTopics topics = new SimTopics();
    final SimPartition mail = topics.addPartition("mail");
    final SimPartition urgent = topics.addPartition("urgent");
    final SimPartition dead = topics.addPartition("dead");
    final List<QueueRecord> log = new ArrayList<>();
    /// The leaders of these partitions do not answer.
    final Set<SimPartition> silent = new HashSet<>();

    long budgetBytes = 1 << 30;
    int budgetReads;
    private final Map<TopicPartition, Demand> lastDemands = new HashMap<>();
    private final Map<RequestNumber, QueueReply> replies = new HashMap<>();
    final MovableBudget budget = new MovableBudget(() -> {
        budgetReads++;
        return budgetBytes;
    });
    private QueueMachine machine = new QueueMachine(budget);
    private long nowMillis;
    private long numbers;

    QueueBench() {
        reload();
    }

    void reload() {
        machine = new QueueMachine(budget);
        log.forEach(machine::replay);
        step(new QueueEvent.Loaded(now()));
        announceTopics();
    }

    void become(SiteView.Role role) {
        machine.follow(new SiteView(role, _ -> true));
    }

    void announceTopics() {
        step(new QueueEvent.TopicsChanged(now(), topics.now()));
    }

    private Moment now() {
        return new Moment(nowMillis, nowMillis);
    }

    UUID id() {
        return new UUID(0, ++numbers);
    }

    void pass(long millis) {
        long end = nowMillis + millis;
        while (machine.nextTickMillis().orElse(Long.MAX_VALUE) <= end) {
            nowMillis = Math.max(nowMillis, machine.nextTickMillis().orElseThrow());
            step(new QueueEvent.Tick(now()));
        }
        nowMillis = end;
    }

    private void step(QueueEvent event) {
        var result = machine.step(event);
        result.parts().forEach(log::addAll);
        result.replies().forEach(reply -> replies.put(reply.number(), reply.reply()));
        result.demands().stream()
                .filter(demand -> !countsLetters(demand))
                .forEach(demand -> lastDemands.put(demand.partition(), demand));
        result.demands().forEach(demand -> offer(demand, true));
    }

    private void offer(Demand demand, boolean mayWait) {
        var partition = topics.partition(demand.partition());
        var offer = partition.answer(demand, demand.recordsMax());
        if (mayWait && SimPartition.waits(demand, offer)) {
            partition.watch(() -> offer(demand, false));
        } else if (!silent.contains(partition)
                && (countsLetters(demand) || demand.equals(lastDemands.get(partition.id)))) {
            ask(new QueueRequest.Offered(demand, offer));
        }
    }

    /// Whether a [LetterScan] has sent the demand. Tests use no negative incarnations.
    static boolean countsLetters(Demand demand) {
        return demand.ticket() < 0;
    }

    Demand lastDemand(SimPartition partition) {
        return Objects.requireNonNull(lastDemands.get(partition.id));
    }

    RequestNumber send(QueueRequest request) {
        var number = new RequestNumber(++numbers);
        step(new QueueEvent.Requested(now(), number, request));
        return number;
    }

    Optional<QueueReply> reply(RequestNumber number) {
        return Optional.ofNullable(replies.get(number));
    }

    QueueReply ask(QueueRequest request) {
        return reply(send(request)).orElseThrow();
    }

    QueueError error(QueueRequest request) {
        return assertInstanceOf(QueueReply.Refused.class, ask(request)).error();
    }

    /// Few attempts and exact waits keep the tests short.
    static QueueSettings.Builder settings() {
        return QueueSettings.DEFAULT.toBuilder()
                .topics(Map.of("mail", 0))
                .attemptsMax(5)
                .crashesMax(0)
                .jitter(false);
    }

    QueueRequest.Create creation(String queue, String user, QueueSettings.Builder settings) {
        return new QueueRequest.Create(queue, id(), numbers << 32, user, settings.build(), Map.of());
    }

    void create(QueueSettings.Builder settings) {
        assertInstanceOf(QueueReply.Described.class, ask(creation(QUEUE, "ann", settings)));
    }

    static void put(SimPartition partition, int records) {
        partition.append(SimPartition.Kind.COMMITTED, new long[records]);
    }

    QueueRequest.Take taking(int jobs, long waitMillis, Settlement... settlements) {
        return new QueueRequest.Take(
                QUEUE,
                id(),
                numbers,
                "worker",
                List.of(settlements),
                QueueRequest.Wish.of(jobs, Long.MAX_VALUE, waitMillis));
    }

    List<LeasedRange> ranges(RequestNumber take) {
        return assertInstanceOf(QueueReply.Taken.class, reply(take).orElseThrow())
                .ranges();
    }

    List<LeasedRange> take(int jobs, Settlement... settlements) {
        return ranges(send(taking(jobs, 0, settlements)));
    }

    Settlement.Outcome settle(Settlement settlement) {
        return ((QueueReply.Settled) ask(new QueueRequest.Settle(QUEUE, List.of(settlement))))
                .outcomes()
                .getFirst();
    }

    QueueDescription describe() {
        return ((QueueReply.Described) ask(new QueueRequest.Describe(QUEUE))).queue();
    }

    /// Such as `mail 0-3, urgent 7-8`.
    String text(List<LeasedRange> ranges) {
        return ranges.stream()
                .map(range -> topics.partition(range.partition()).topic + " " + range.start() + "-" + range.end())
                .collect(Collectors.joining(", "));
    }
}
