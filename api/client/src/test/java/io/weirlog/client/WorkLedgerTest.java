package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.v1.Heartbeat;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.RefusedReceipt;
import io.weirlog.v1.WorkJobs;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkSettled;
import io.weirlog.v1.WorkUpdate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The ledger against a plain broker, over streams that break at random and lose what is in flight.
class WorkLedgerTest {
    private static final int JOBS = 60;

    @Test
    void eachJobRunsOnceAndNoneStaysLeased() {
        for (var seed = 0; seed < 300; seed++) {
            new History(seed).run();
        }
    }

    @Test
    void aRefusedResultIsLateUnlessItWasSentBefore() {
        for (var breaks : List.of(false, true)) {
            var ledger = new WorkLedger(1, Long.MAX_VALUE);
            ledger.arrived(List.of(job(ByteString.copyFromUtf8("a"))), 0);
            var receipt = ledger.begin().orElseThrow().sharedReceipt();
            ledger.finished(receipt, JobResult.done());
            var update = ledger.nextUpdate().orElseThrow();
            if (breaks) {
                ledger.streamEnded();
                update = ledger.nextUpdate().orElseThrow();
            }
            var answer = WorkSettled.newBuilder()
                    .setUpdateId(update.getUpdateId())
                    .addRefused(RefusedReceipt.newBuilder().setReceipt(receipt.bytes()));
            assertEquals(breaks ? 0 : 1, ledger.confirmed(answer.build()));
        }
    }

    @Test
    void theSecondStreamInARowWithoutProgressGivesNothingBack() {
        var ledger = new WorkLedger(1, Long.MAX_VALUE);
        var token = ByteString.copyFromUtf8("token");
        var kept = new ArrayList<Boolean>();
        for (var hasHeartbeat : List.of(false, false, true, false)) {
            ledger.received(WorkResponse.newBuilder().setResumeToken(token).build());
            assertEquals(1, ledger.nextUpdate().orElseThrow().getCredit());
            if (hasHeartbeat) {
                ledger.received(WorkResponse.newBuilder()
                        .setHeartbeat(Heartbeat.getDefaultInstance())
                        .build());
            }
            ledger.streamEnded();
            // The next stream fails before it has credit, which changes nothing.
            ledger.streamEnded();
            kept.add(ledger.resumeToken().equals(token));
        }
        assertEquals(List.of(true, false, true, false), kept);
    }

    @Test
    void largeJobsPauseThePrefetching() {
        var ledger = new WorkLedger(100, 1_000);
        assertEquals(100, ledger.nextUpdate().orElseThrow().getCredit());
        ledger.arrived(List.of(job(ByteString.copyFrom(new byte[1_000]))), 0);
        var cancel = ledger.nextUpdate().orElseThrow();
        assertTrue(cancel.getCancelCredit());
        ledger.confirmed(
                WorkSettled.newBuilder().setUpdateId(cancel.getUpdateId()).build());
        assertEquals(Optional.empty(), ledger.nextUpdate());
        assertTrue(ledger.begin().isPresent());
        assertEquals(99, ledger.nextUpdate().orElseThrow().getCredit());
    }

    @Test
    void creditWaitsUntilHalfOfTheWindowIsFree() {
        var ledger = new WorkLedger(6, Long.MAX_VALUE);
        assertEquals(6, ledger.nextUpdate().orElseThrow().getCredit());
        ledger.arrived(
                IntStream.range(0, 6)
                        .mapToObj(number -> job(ByteString.copyFromUtf8("lease " + number)))
                        .toList(),
                0);
        for (int credit : List.of(0, 0, 3)) {
            ledger.finished(ledger.begin().orElseThrow().sharedReceipt(), JobResult.done());
            var update = ledger.nextUpdate().orElseThrow();
            assertEquals(1, update.getDoneCount());
            assertEquals(credit, update.getCredit());
        }
    }

    @Test
    void jobsThatWaitTooLongAreReleasedAndNoneAreTakenUntilAHandlerReturns() {
        var ledger = new WorkLedger(4, Long.MAX_VALUE);
        assertEquals(4, ledger.nextUpdate().orElseThrow().getCredit());
        ledger.arrived(List.of(job(ByteString.copyFromUtf8("a")), job(ByteString.copyFromUtf8("b"))), 10);
        assertFalse(ledger.releaseWaiting(1, 10), "a handler is about to begin");
        var running = ledger.begin().orElseThrow();
        assertFalse(ledger.releaseWaiting(1, 9));
        assertTrue(ledger.releaseWaiting(1, 10));
        var update = ledger.nextUpdate().orElseThrow();
        assertEquals(JobOutcome.JOB_OUTCOME_RELEASE, update.getSettlements(0).getOutcome());
        assertTrue(update.getCancelCredit());
        ledger.confirmed(
                WorkSettled.newBuilder().setUpdateId(update.getUpdateId()).build());
        assertEquals(Optional.empty(), ledger.nextUpdate());

        assertEquals(List.of(), ledger.newlyOverdue(9));
        assertEquals(List.of(running), ledger.newlyOverdue(10));
        assertEquals(List.of(), ledger.newlyOverdue(11));
        ledger.finished(running.sharedReceipt(), JobResult.done());
        assertEquals(4, ledger.nextUpdate().orElseThrow().getCredit());
    }

    @Test
    void resultsAreJoinedOnlyOnAStreamThatBroughtRanges() {
        var ledger = new WorkLedger(5, Long.MAX_VALUE);
        var first = ByteString.copyFrom(new byte[50]);
        var receipts = IntStream.range(0, 5)
                .mapToObj(index -> new JobReceipt(first, index))
                .toList();
        ledger.rangesArrived();
        receipts.forEach(one -> ledger.finished(one, one.index() == 1 ? JobResult.release() : JobResult.done()));
        var joined = ledger.nextUpdate().orElseThrow();
        assertEquals(List.of(first), joined.getDoneList());
        assertEquals(receipts.get(1).bytes(), joined.getSettlements(0).getReceipt());
        assertEquals(receipts.get(2).bytes(), joined.getDoneRanges(0).getFirst());
        assertEquals(3, joined.getDoneRanges(0).getCount());

        ledger.streamEnded();
        var repeated = ledger.nextUpdate().orElseThrow();
        assertEquals(0, repeated.getDoneRangesCount());
        assertEquals(
                IntStream.of(0, 2, 3, 4)
                        .mapToObj(index -> receipts.get(index).bytes())
                        .toList(),
                repeated.getDoneList());
    }

    private static Job job(ByteString receipt) {
        return new Job("queue", message(receipt));
    }

    private static io.weirlog.v1.Job message(ByteString receipt) {
        return io.weirlog.v1.Job.newBuilder().setTopic("t").setReceipt(receipt).build();
    }

    private static final class History {
        private final String seed;
        private final Random random;
        private final int window;
        private final WorkLedger ledger;
        private final Deque<Integer> ready =
                new ArrayDeque<>(IntStream.range(0, JOBS).boxed().toList());
        private final Map<ByteString, Integer> leases = new HashMap<>();
        private final Set<ByteString> extended = new HashSet<>();
        private final Deque<WorkUpdate> requests = new ArrayDeque<>();
        private final Deque<WorkResponse> responses = new ArrayDeque<>();
        private final List<ByteString> running = new ArrayList<>();
        private final Set<Integer> begun = new HashSet<>();
        private final Set<Integer> done = new HashSet<>();
        private int credit;
        private int leaseNumber;

        History(int seed) {
            this.seed = "seed " + seed;
            random = new Random(seed);
            window = 1 + random.nextInt(8);
            ledger = new WorkLedger(window, seed % 2 == 0 ? Long.MAX_VALUE : 1 + random.nextInt(40));
        }

        void run() {
            var stopAt = random.nextInt(JOBS + 1);
            for (var steps = 0; !ledger.isDrained(); steps++) {
                assertTrue(steps < 100_000, seed);
                if (begun.size() >= stopAt) {
                    ledger.stop();
                }
                // Each job counts as overdue here, so releases meet every other event.
                if (random.nextInt(20) == 0) {
                    ledger.releaseWaiting(1, 0);
                }
                step();
                assertTrue(credit + extended.size() <= window, seed);
                assertTrue(ledger.unsent() > 0 || !requests.isEmpty() || extended.containsAll(running), seed);
            }
            assertEquals(Map.of(), leases, seed);
            assertEquals(begun, done, seed);
            assertEquals(done.size(), ledger.settled(), seed);
        }

        private void step() {
            switch (random.nextInt(61) / 10) {
                case 0 -> ledger.nextUpdate().ifPresent(requests::add);
                case 1 -> Optional.ofNullable(requests.poll()).ifPresent(this::decide);
                case 2 -> lease();
                case 3 -> Optional.ofNullable(responses.poll()).ifPresent(this::receive);
                case 4 ->
                    ledger.begin().ifPresent(job -> {
                        assertTrue(begun.add(Objects.requireNonNull(leases.get(job.receipt()), seed)), seed);
                        running.add(job.receipt());
                    });
                case 5 -> {
                    if (!running.isEmpty()) {
                        ledger.finished(
                                new JobReceipt(running.remove(random.nextInt(running.size())), 0), JobResult.done());
                    }
                }
                default -> breakStream();
            }
        }

        private void decide(WorkUpdate update) {
            update.getDoneList().forEach(receipt -> end(receipt).ifPresent(done::add));
            for (var settlement : update.getSettlementsList()) {
                if (settlement.getOutcome() == JobOutcome.JOB_OUTCOME_EXTEND) {
                    extended.add(settlement.getReceipt());
                } else {
                    end(settlement.getReceipt()).ifPresent(ready::add);
                }
            }
            credit = update.getCancelCredit() ? 0 : credit + update.getCredit();
            responses.add(WorkResponse.newBuilder()
                    .setSettled(WorkSettled.newBuilder().setUpdateId(update.getUpdateId()))
                    .build());
        }

        private Optional<Integer> end(ByteString receipt) {
            extended.remove(receipt);
            return Optional.ofNullable(leases.remove(receipt));
        }

        private void lease() {
            if (credit > 0 && !ready.isEmpty()) {
                credit--;
                var receipt = ByteString.copyFromUtf8("lease " + leaseNumber++);
                leases.put(receipt, ready.remove());
                extended.add(receipt);
                responses.add(WorkResponse.newBuilder()
                        .setJobs(WorkJobs.newBuilder().addJobs(message(receipt)))
                        .build());
            }
        }

        private void receive(WorkResponse response) {
            if (response.hasJobs()) {
                ledger.arrived(
                        response.getJobs().getJobsList().stream()
                                .map(job -> new Job("queue", job))
                                .toList(),
                        0);
            } else {
                assertEquals(0, ledger.confirmed(response.getSettled()), seed);
            }
        }

        /// The leases of jobs that never arrived run out.
        private void breakStream() {
            responses.forEach(lost -> lost.getJobs()
                    .getJobsList()
                    .forEach(job -> end(job.getReceipt()).ifPresent(ready::add)));
            responses.clear();
            requests.clear();
            extended.clear();
            credit = 0;
            ledger.streamEnded();
        }
    }
}
