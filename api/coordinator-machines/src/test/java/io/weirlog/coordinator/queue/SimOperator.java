package io.weirlog.coordinator.queue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.coordinator.queue.message.JobList;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueRequest.Action;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Start;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/// Produces jobs, administers the queues, and causes the faults of topics.
final class SimOperator {
    static final Configurer CLIENT = new Configurer("ann", Configurer.Login.USER, List.of(), "");
    static final List<String> TOPICS = List.of("mail", "urgent", "dead");
    /// A cursor remembers four epochs, and locates a truncation exactly within them.
    private static final int EPOCH_MAX = 3;

    private final QueueSim sim;
    private final SplittableRandom random;
    /// Each seed leaves out some actions, so that the others can have lasting effects.
    private final List<Runnable> actions = new ArrayList<>();

    SimOperator(QueueSim sim) {
        this.sim = sim;
        this.random = sim.random;
        actions.addAll(List.of(
                sim::crash,
                sim::crash,
                sim::crash,
                this::alter,
                this::alter,
                this::seek,
                this::control,
                this::control,
                this::kick,
                this::kick));
        actions.addAll(Collections.<Runnable>nCopies(sim.kicksAlone ? 3 : 0, this::kickAlone));
        actions.addAll(
                List.of(this::recreateQueue, this::changeTopic, this::elect, this::elect, this::retain, this::compact));
        actions.removeIf(_ -> random.nextInt(3) == 0);
        var jobs = new JobList.Query(
                Set.copyOf(TOPICS), Set.of(JobList.State.values()), new JobList.Place("", 0, 0), JobList.JOBS_MAX);
        actions.add(() -> sim.tell(new QueueRequest.Describe(sim.any(sim.queues), Optional.of(jobs))));
    }

    void act() {
        if (sim.isCalm()) {
            sim.topics.existing().forEach(partition -> partition.endTransaction(SimPartition.Kind.COMMITTED));
            // The delay lets a new coordinator get its metadata.
            sim.time.after(200, () -> sim.queues.forEach(queue -> sim.control(queue, new Action.SetPaused(false))));
            return;
        }
        if (random.nextInt(5) < 2) {
            sim.any(actions).run();
        } else {
            produce();
        }
        sim.time.after(random.nextInt(150), this::act);
    }

    private void produce() {
        var partition = sim.any(sim.topics.existing().stream()
                .filter(each -> !each.topic.equals("dead"))
                .toList());
        var keys = random.longs(random.nextInt(1, 7), 0, 4).toArray();
        if (random.nextInt(5) > 0) {
            partition.append(SimPartition.Kind.COMMITTED, keys);
        } else {
            partition.append(SimPartition.Kind.UNDECIDED, keys);
            sim.time.after(
                    random.nextInt(200),
                    () -> partition.endTransaction(
                            random.nextBoolean() ? SimPartition.Kind.COMMITTED : SimPartition.Kind.ABORTED));
        }
    }

    void create(String queue) {
        sim.call(new QueueRequest.Create(queue, sim.newId(), 0, "user", settings(), Map.of()), 0, _ -> {});
    }

    private QueueSettings settings() {
        return QueueSettings.DEFAULT.toBuilder()
                .crashesMax(sim.any(List.of(0, 2, 3)))
                .jitter(random.nextBoolean())
                .topics(random.nextInt(4) == 0 ? Map.of("mail", 0) : Map.of("mail", 0, "urgent", random.nextInt(2)))
                .start(random.nextInt(4) == 0 ? Start.LATEST : Start.EARLIEST)
                .leaseMillis(random.nextInt(100, 400))
                .attemptsMax(random.nextInt(1, 6))
                .backoffMillis(random.nextInt(3) * 50L)
                .backoffMillisMax(300)
                .openMax(sim.any(List.of(3, 10, 40)))
                .ordered(random.nextInt(3) == 0)
                .committedOnly(random.nextInt(4) > 0)
                .deadTopic(random.nextInt(4) == 0 ? Optional.empty() : Optional.of("dead"))
                .build();
    }

    private void alter() {
        var other = settings();
        boolean changesOrder = random.nextInt(4) == 0;
        UnaryOperator<QueueSettings> change = old -> other.toBuilder()
                .committedOnly(old.committedOnly())
                .ordered(old.ordered() != changesOrder)
                .build();
        sim.call(new QueueRequest.Alter(sim.any(sim.queues), sim.newId(), change, Map.of()), 0, _ -> {});
    }

    private void control() {
        var queue = sim.any(sim.queues);
        var choices =
                new ArrayList<Action>(List.of(new Action.SetPaused(random.nextInt(3) == 0), new Action.RetryAll()));
        var slots = sim.written(queue).unfinished();
        if (!slots.isEmpty()) {
            var span = sim.any(slots).span();
            var offset = new Offset(random.nextLong(span.start(), span.end()));
            choices.add(new Action.DropJob(span.partition(), offset));
            choices.add(new Action.RetryJob(span.partition(), offset));
        }
        sim.control(queue, sim.any(choices));
    }

    private void seek() {
        var partition = sim.any(sim.topics.existing());
        int offset = random.nextInt(partition.end() + 3);
        var start = sim.any(
                List.of(Start.EARLIEST, Start.LATEST, new Start.At(new Offset(offset)), new Start.Time(offset)));
        sim.call(
                new QueueRequest.Seek(
                        sim.any(sim.queues),
                        sim.newId(),
                        Map.of(partition.id, start),
                        Optional.of(start).filter(_ -> random.nextInt(4) == 0)),
                0,
                _ -> {});
    }

    private void kick() {
        boolean redrives = random.nextInt(3) == 0;
        sim.call(
                new QueueRequest.Kick(
                        sim.any(sim.queues),
                        sim.newId(),
                        random.nextInt(1, 8),
                        Optional.of(CLIENT).filter(_ -> redrives)),
                0,
                reply -> {
                    if (reply instanceof QueueReply.Kicked(var count) && count > 0) {
                        sim.count(redrives ? "letters redriven" : "letters kicked");
                    }
                });
    }

    /// Few jobs die in so short a run, so a client writes some letters.
    private void kickAlone() {
        var partition = sim.any(sim.topics.existing().stream()
                .filter(each -> each.topic.equals("dead"))
                .toList());
        if (partition.entries().size() < 4 || random.nextInt(4) == 0) {
            partition.append(SimPartition.Kind.COMMITTED, random.longs(4, 0, 4).toArray());
        }
        var queue = sim.any(sim.queues);
        for (int kicks = random.nextInt(1, 4); kicks > 0; kicks--) {
            var single = new QueueRequest.Single(partition.id, anyOffset(partition) + 1, random.nextInt(8) == 0);
            sim.history.singleKicks.add(Map.entry(queue, single));
            sim.call(
                    new QueueRequest.Kick(queue, sim.newId(), Long.MAX_VALUE, Optional.empty(), Optional.of(single)),
                    0,
                    _ -> {});
        }
    }

    private void recreateQueue() {
        var queue = sim.any(sim.queues);
        if (random.nextBoolean()) {
            sim.call(new QueueRequest.Delete(queue, sim.newId()), 0, _ -> create(queue));
        }
    }

    private void changeTopic() {
        var topic = sim.any(TOPICS);
        if (random.nextBoolean()) {
            sim.topics.delete(topic);
            sim.announceTopics();
        }
        sim.topics.addPartition(topic);
        sim.announceTopics();
    }

    private void elect() {
        var partition = sim.any(sim.topics.existing());
        int epochStart = partition.end()
                - (int) partition.entries().stream()
                        .filter(entry -> entry.epoch == partition.epoch())
                        .count();
        if (partition.epoch() < EPOCH_MAX) {
            partition.elect(sim.any(List.of(partition.end(), epochStart, anyOffset(partition))), random.nextInt(4));
        }
    }

    private void retain() {
        var partition = sim.any(sim.topics.existing());
        partition.deleteBefore(anyOffset(partition));
    }

    private void compact() {
        sim.any(sim.topics.existing()).entries().forEach(entry -> entry.compacted |= random.nextInt(4) == 0);
    }

    private int anyOffset(SimPartition partition) {
        return random.nextInt(partition.logStart(), partition.end() + 1);
    }
}
