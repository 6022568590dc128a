package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.weirlog.simulation.JobHistory.End;
import io.weirlog.simulation.JobHistory.Life;
import io.weirlog.simulation.JobHistory.Place;
import io.weirlog.simulation.QueuePlan.Repetition;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.DescribeQueueResponse;
import io.weirlog.v1.Header;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueFigures;
import io.weirlog.v1.QueuePartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Compares the figures of a queue with the jobs that clients have put, and with the end of each (Q3). The figures must
/// be exact unless jobs were removed or repeated.
///
/// The figures are read before the topics, so a job may arrive or end in between. An audit therefore returns its
/// objections, and the run fails if one lasts.
final class QueueAudit {
    private final QueueOracle oracle;
    private final QueueInterventions operator;
    private final QueueFigures figures;
    private final List<String> objections = new ArrayList<>();
    private final Map<JobHistory, List<ConsumedRecord>> ends = new HashMap<>();
    private final List<JobHistory> kicked = new ArrayList<>();
    private final Bounds done = new Bounds();
    private final Bounds dead = new Bounds();
    private final Bounds gone = new Bounds();
    private final Bounds ended = new Bounds();

    /// The range in which a figure must lie.
    private static final class Bounds {
        long min;
        long max;

        void add(boolean isPossible, boolean isSure) {
            min += isPossible && isSure ? 1 : 0;
            max += isPossible ? 1 : 0;
        }
    }

    QueueAudit(QueueOracle oracle, QueueFigures figures) {
        this.oracle = oracle;
        this.operator = oracle.operator;
        this.figures = figures;
    }

    static long unfinished(QueueFigures figures) {
        return figures.getReady() + figures.getLeased() + figures.getWaiting() + figures.getDying();
    }

    static long finished(QueueFigures figures) {
        return figures.getDone() + figures.getDead() + figures.getGone();
    }

    static boolean isEmpty(QueueFigures figures) {
        return unfinished(figures) == 0 && figures.hasDelayed() && figures.getDelayed() == 0;
    }

    /// Checks a description of any moment: each job that had arrived before the request is in a figure.
    /// Compacted jobs count only when the queue passes them.
    static void checkRunning(QueueOracle oracle, DescribeQueueResponse queue, long requestedMillis) {
        var figures = queue.getSummary().getFigures();
        var partitions = queue.getPartitionsList().stream()
                .filter(one -> !one.getOfDeadTopic() && !one.hasProblem() && one.hasStartOffset())
                .map(QueuePartition::getFigures)
                .toList();
        var counted = partitions.stream()
                .mapToLong(one -> unfinished(one) + finished(one))
                .sum();
        var arrived = oracle.jobs().stream()
                .filter(job ->
                        job.arrivedMillis < requestedMillis && !(oracle.plan.compactsUnfinished() && job.sharesKey))
                .count();
        var isWhole = partitions.size() == (oracle.operator.grownMillis == QueueInterventions.NEVER ? 1 : 2);
        check(!isWhole || counted >= arrived, "Q3: %s jobs have arrived, but the queue has %s", arrived, text(figures));
        check(balances(figures), "Q3: the books do not balance: %s", text(figures));
        checkHold(oracle, figures);
    }

    /// Only the operator can take a job from a holding queue: by a deletion, or by a seek back to expired records.
    private static void checkHold(QueueOracle oracle, QueueFigures figures) {
        check(
                !oracle.plan.expires()
                        || oracle.operator.mayCountMarkers()
                        || figures.getGoneBy().getRetention() == 0,
                "Q14: retention has deleted unfinished jobs: %s",
                text(figures));
    }

    private static boolean balances(QueueFigures figures) {
        var entered = figures.getPut() + figures.getRepeated() + figures.getKicked();
        return entered == unfinished(figures) + finished(figures);
    }

    static String text(MessageOrBuilder message) {
        return TextFormat.printer().emittingSingleLine(true).printToString(message);
    }

    /// Returns why an empty queue's figures are wrong.
    ///
    /// @param offsets the sum of the ends of the topic of jobs
    Optional<String> objection(Map<Place, ConsumedRecord> jobs, Map<Place, ConsumedRecord> outcomes, long offsets) {
        jobs.forEach(oracle::arrived);
        outcomes.values()
                .forEach(record -> ends.computeIfAbsent(oracle.history(record), _ -> new ArrayList<>())
                        .add(record));
        if (oracle.plan.repetition() != Repetition.SEEK) {
            followKicks(outcomes);
        }
        oracle.jobs().forEach(this::follow);
        if (operator.mayCountMarkers()) {
            var unknown = offsets + kicked.size() - ended.max + (operator.soughtMillis > 0 ? offsets : 0);
            gone.max += unknown;
            ended.max += unknown;
        } else {
            // A drop may hit an unread marker, or a job of which no client has heard.
            var unknown = new HashSet<>(operator.dropped);
            oracle.jobs().forEach(job -> unknown.removeAll(job.lives.keySet()));
            gone.max += unknown.size();
            ended.max += unknown.size();
        }
        expect("done", figures.getDone(), done.min, done.max);
        expect("dead", figures.getDead(), dead.min, dead.max);
        expect("gone", figures.getGone(), gone.min, gone.max);
        expect("finished", finished(figures), ended.min, ended.max);
        check(balances(figures), "Q3: the books do not balance: %s", text(figures));
        checkHold(oracle, figures);
        if (figures.hasPut()) {
            var handedOut = oracle.plan.repetition() == Repetition.KICK ? kicked.size() : 0;
            expect("counted as kicked", figures.getKicked(), handedOut, handedOut);
            expect("repeated", figures.getRepeated(), 0, operator.soughtMillis > 0 ? offsets : 0);
        }
        return objections.stream().findFirst().map(first -> first + ": " + text(figures));
    }

    private void expect(String state, long figure, long min, long max) {
        if (figure < min || figure > max) {
            objections.add("Q3: %d jobs are %s, instead of %d to %d".formatted(figure, state, min, max));
        }
    }

    /// Kicks take the oldest letters, and as many as they have answered.
    private void followKicks(Map<Place, ConsumedRecord> outcomes) {
        var letters = outcomes.entrySet().stream()
                .filter(each -> endOf(each.getValue()) == End.LETTER)
                .toList();
        var count = letters.size() - figures.getDeadLetters();
        expect("kicked", count, operator.kickedMin, operator.kickedMax);
        for (var letter : letters.subList(0, Math.clamp(count, 0, letters.size()))) {
            kicked.add(oracle.history(letter.getValue()));
        }
    }

    private static End endOf(ConsumedRecord outcome) {
        return outcome.getHeadersCount() == 0 ? End.RESULT : End.LETTER;
    }

    private void follow(JobHistory job) {
        var outcomes = ends.getOrDefault(job, List.of());
        var kicks = Collections.frequency(kicked, job);
        if (!job.acknowledged && job.lives.isEmpty() && outcomes.isEmpty()) {
            return;
        }
        // A life may end without a worker's knowledge, when all its deliveries get lost.
        var lives = new TreeMap<>(job.lives);
        if (lives.isEmpty() || lives.firstKey().isLetter()) {
            lives.put(Place.UNKNOWN, new Life(job, Place.UNKNOWN));
        }
        if (oracle.plan.repetition() == Repetition.KICK) {
            outcomes.stream()
                    .limit(kicks)
                    .map(letter -> new Place(SimQueues.OUTCOMES, 0, letter.getOffset()))
                    .forEach(place -> lives.putIfAbsent(place, new Life(job, place)));
        }
        if (operator.mayRepeat(job)) {
            followRepeated(lives.firstEntry().getValue(), outcomes);
        } else if (lives.size() != 1 + kicks
                || outcomes.size() > lives.size()
                || outcomes.stream().limit(kicks).anyMatch(each -> endOf(each) != End.LETTER)) {
            objections.add("Q7, Q9: after %d kicks, %s ran at %s and ended as %s"
                    .formatted(
                            kicks,
                            job,
                            lives.keySet(),
                            outcomes.stream().map(QueueAudit::endOf).toList()));
        } else {
            var rest = new ArrayDeque<>(outcomes);
            lives.values().forEach(life -> follow(life, Optional.ofNullable(rest.poll())));
        }
    }

    private void follow(Life life, Optional<ConsumedRecord> outcome) {
        var end = outcome.map(QueueAudit::endOf).orElse(End.DONE);
        var mayBeGone = operator.mayBeGone(life);
        var isFinished = requireEnd(life, outcome.isPresent());
        var isGoneWhileDying = mayBeGone && outcome.isEmpty() && life.confirmed.equals(List.of(End.LETTER));
        if (!life.confirmed.isEmpty() && !life.confirmed.equals(List.of(end)) && !isGoneWhileDying) {
            objections.add("Q9: %s has ended as %s, but workers were told %s".formatted(life, end, life.confirmed));
        }
        if (end == End.LETTER && !hasCause(life, outcome.orElseThrow())) {
            objections.add("Q6: " + life + " is dead without a burial or its last attempt");
        }
        done.add(isFinished && end != End.LETTER, !mayBeGone || outcome.isPresent());
        dead.add(end == End.LETTER, true);
        gone.add(mayBeGone && outcome.isEmpty(), !isFinished);
        ended.add(true, true);
    }

    /// The job may end once before the seek and once after it. A seek also voids the receipts of open transactions.
    private void followRepeated(Life life, List<ConsumedRecord> outcomes) {
        var isFinished = requireEnd(life, !outcomes.isEmpty());
        if (outcomes.size() > 2) {
            objections.add("Q9: one seek has let " + life + " end " + outcomes.size() + " times");
        }
        done.max += life.reported.contains(JobOutcome.JOB_OUTCOME_DONE) ? 2 : 0;
        outcomes.forEach(each -> (endOf(each) == End.LETTER ? dead : done).add(true, false));
        gone.add(true, !isFinished);
        ended.add(true, true);
    }

    /// Returns whether a worker or a mover may have finished it.
    private boolean requireEnd(Life life, boolean hasOutcome) {
        var isFinished = hasOutcome || life.reported.contains(JobOutcome.JOB_OUTCOME_DONE);
        if (!isFinished && !operator.mayBeGone(life)) {
            objections.add("Q3: nobody finished " + life);
        }
        return isFinished;
    }

    private static boolean hasCause(Life life, ConsumedRecord letter) {
        return has(letter, "cause", "buried")
                ? life.reported.contains(JobOutcome.JOB_OUTCOME_BURY)
                : has(letter, "attempts", SimQueues.ATTEMPTS_MAX);
    }

    private static boolean has(ConsumedRecord letter, String name, Object value) {
        return letter.getHeadersList()
                .contains(Header.newBuilder()
                        .setKey("weirlog.dead." + name)
                        .setValue(ByteString.copyFromUtf8(value.toString()))
                        .build());
    }
}
