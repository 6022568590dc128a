package io.weirlog.simulation;

import static io.weirlog.simulation.QueueInterventions.NEVER;

import com.google.protobuf.MessageOrBuilder;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.simulation.JobHistory.Place;
import io.weirlog.simulation.QueuePlan.Repetition;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.QueueSummary;
import io.weirlog.v1.SeekQueueRequest;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Looks after the queue of [SimQueues] while its workers run. It pauses, seeks and adds a partition at most once, so
/// that a late request cannot undo a later one.
final class SimQueueOperator {
    private static final int TRIES_MAX = 3;
    private static final int ALL_LETTERS = 1_000;
    /// A queue recognises the repetitions of its last 16 requests.
    private static final int REQUESTS_MAX = 12;
    /// A slower kick reports the last known number of letters, which may be too high.
    private static final long KICK_COUNT_MILLIS = 5_000;

    private final ClusterSim cluster;
    private final SimWorld world;
    private final SimQueueCalls calls;
    private final Random random;
    private final QueueOracle oracle;
    private final QueuePlan plan;
    private final QueueInterventions noted;
    private int requests;
    private int unansweredWakes;
    private boolean hasPaused;

    SimQueueOperator(SimQueueCalls calls, QueueOracle oracle) {
        this.cluster = calls.cluster();
        this.world = cluster.world;
        this.calls = calls;
        this.random = calls.random();
        this.oracle = oracle;
        this.plan = oracle.plan;
        this.noted = oracle.operator;
    }

    /// Checks the queue's figures, and may make one change. Visits overlap.
    void visit() {
        var sinceMillis = world.nowMillis();
        calls.describe().ifPresent(queue -> {
            QueueAudit.checkRunning(oracle, queue, sinceMillis);
            world.say(
                    () -> "the queue has " + QueueAudit.text(queue.getSummary().getFigures()));
            if (requests >= REQUESTS_MAX) {
                return;
            }
            if (queue.getSummary().getFigures().getDeadLetters() > 0 && random.nextBoolean()) {
                kick();
            } else {
                queue.getPartitionsList().stream()
                        .filter(one -> !one.getOfDeadTopic() && one.getPartition() == 0 && one.getEndOffset() > 0)
                        .forEach(this::change);
            }
        });
    }

    private void change(QueuePartition first) {
        var offset =
                random.nextLong(first.getStartOffset(), Math.max(first.getStartOffset(), first.getEndOffset()) + 1);
        if (cluster.plan.has(Operation.MORE_PARTITIONS) && noted.grownMillis == NEVER && random.nextBoolean()) {
            noted.grownMillis = world.nowMillis();
            grow();
        } else if (plan.repetition() == Repetition.SEEK && noted.soughtMillis == 0 && random.nextInt(3) == 0) {
            seek(random.nextInt(3) == 0 ? offset / 2 : offset);
        } else if (plan.deletes() && isStartConfirmed(first) && random.nextInt(3) == 0) {
            deleteBefore(offset);
        } else {
            var job = QueuePosition.newBuilder()
                    .setTopic(SimQueues.NAME)
                    .setOffset(
                            Math.min(random.nextBoolean() ? first.getStartOffset() : offset, first.getEndOffset() - 1));
            switch (random.nextInt(6)) {
                case 0 -> pause();
                case 1 -> drop(job.build());
                case 2 -> wake(request -> request.setRetryJob(job));
                case 3 -> wake(ControlQueueRequest.Builder::getRetryAllBuilder);
                default -> {}
            }
        }
    }

    /// Removes the obstacles that keep the queue from becoming empty.
    void unblock(QueueSummary queue) {
        if (queue.getPaused()) {
            control(ControlQueueRequest.Builder::getResumeBuilder);
        }
        if (plan.waitsLong() && queue.getFigures().getWaiting() > 0) {
            wake(ControlQueueRequest.Builder::getRetryAllBuilder);
        }
        if (noted.grownMillis != NEVER && calls.partitions(SimQueues.NAME) == 1) {
            grow(); // A recovery cannot know of a partition without a log.
        }
    }

    private void grow() {
        cluster.metadata.propose(
                new MetadataCommand.CreatePartitions(
                        cluster.metadata.newRequest(), new TopicRef.ByName(SimQueues.NAME), 2, List.of()),
                _ -> {});
    }

    private void kick() {
        if (plan.repetition() == Repetition.SEEK) {
            return;
        }
        var wanted = random.nextBoolean() ? 1 : ALL_LETTERS;
        var request = KickQueueRequest.newBuilder()
                .setQueue(SimQueues.NAME)
                .setMaxJobs(wanted)
                .setRequestId(calls.newRequestId())
                .build();
        noted.kickedMax += wanted;
        var sinceMillis = world.nowMillis();
        var answer = plan.repetition() == Repetition.REDRIVE
                ? control(redrive -> redrive.getRedriveBuilder().setMaxJobs(wanted))
                : send("KICK", request, () -> calls.queues().kickQueue(request).getKicked());
        answer.ifPresent(kicked -> {
            ClusterOracle.check(kicked <= wanted, "kick: %s letters instead of %s", kicked, wanted);
            noted.kickedMin += world.nowMillis() - sinceMillis < KICK_COUNT_MILLIS ? kicked : 0;
            noted.kickedMax -= wanted - kicked;
        });
    }

    /// A seek has no request id, so it is not repeated.
    private void seek(long offset) {
        var request = SeekQueueRequest.newBuilder().setQueue(SimQueues.NAME);
        request.addSeeksBuilder()
                .setTopic(SimQueues.NAME)
                .setPartition(0)
                .getPositionBuilder()
                .setOffset(offset);
        world.say(() -> "the queue's operator seeks to " + offset);
        noted.givenUpEnd = Math.max(noted.givenUpEnd, offset);
        noted.soughtMillis = NEVER;
        calls.attempt(1, () -> calls.queues().seekQueue(request.build())).ifPresent(_ -> {
            world.count("queue: SEEK");
            noted.soughtMillis = world.nowMillis() + 1;
        });
    }

    /// A queue that begins at offset 0 counts deleted jobs only after its first read or a seek.
    private boolean isStartConfirmed(QueuePartition first) {
        return first.hasLastLeaderEpoch() || (noted.soughtMillis > 0 && noted.soughtMillis != NEVER);
    }

    private void deleteBefore(long offset) {
        var request = DeleteRecordsRequest.newBuilder();
        request.addPartitionsBuilder().setTopic(SimQueues.NAME).setOffset(offset);
        world.say(() -> "the queue's operator deletes before " + offset);
        noted.givenUpEnd = Math.max(noted.givenUpEnd, offset);
        calls.attempt(1, () -> calls.stub(AdminServiceGrpc::newBlockingStub).deleteRecords(request.build()));
    }

    private void pause() {
        if (!hasPaused) {
            hasPaused = true;
            control(ControlQueueRequest.Builder::getPauseBuilder)
                    .ifPresent(_ -> noted.pausedMillis = world.nowMillis());
            calls.pause(1_500);
            noted.resumedMillis = world.nowMillis();
            control(ControlQueueRequest.Builder::getResumeBuilder);
        }
    }

    private void drop(QueuePosition job) {
        var place = new Place(job.getTopic(), job.getPartition(), job.getOffset());
        noted.dropped.add(place);
        if (control(request -> request.setDropJob(job)).orElse(0L) > 0) {
            noted.droppedMillis.putIfAbsent(place, world.nowMillis());
        }
    }

    private void wake(Consumer<ControlQueueRequest.Builder> action) {
        unansweredWakes++;
        noted.wokenMillis = NEVER;
        if (control(action).isPresent() && --unansweredWakes == 0) {
            noted.wokenMillis = world.nowMillis();
        }
    }

    private Optional<Long> control(Consumer<ControlQueueRequest.Builder> action) {
        var request = ControlQueueRequest.newBuilder().setQueue(SimQueues.NAME).setRequestId(calls.newRequestId());
        action.accept(request);
        return send(
                request.getActionCase().name(),
                request,
                () -> calls.queues().controlQueue(request.build()).getJobs());
    }

    /// Returns the number of jobs that the request has affected.
    private Optional<Long> send(String action, MessageOrBuilder request, Supplier<Long> call) {
        world.say(() -> "the queue's operator sends " + QueueAudit.text(request));
        requests++;
        var answer = calls.attempt(TRIES_MAX, call);
        world.say(() -> "the queue answers " + action + " with " + answer);
        answer.ifPresent(jobs -> world.count("queue: " + action + (jobs > 0 ? " of jobs" : "")));
        return answer;
    }
}
