package io.weirlog.cli.cluster;

import static io.weirlog.cli.Console.runAgainst;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import io.grpc.Status;
import io.weirlog.cli.Console;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.ChooseLogResponse;
import io.weirlog.v1.ContinueRecoveryResponse;
import io.weirlog.v1.DescribeRecoveryResponse;
import io.weirlog.v1.EndRecoveryResponse;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.StopReason;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The broker's answers are canned. The drills run these commands in real recoveries.
@Timeout(60)
class RecoveryCommandTest {
    private final AtomicInteger ends = new AtomicInteger();
    private final List<String> choices = new CopyOnWriteArrayList<>();
    private final Queue<ContinueRecoveryResponse> skips = new ConcurrentLinkedQueue<>();

    /// A broker answers false if an earlier attempt, whose answer was lost, has made the change.
    private volatile boolean changes = true;

    @Test
    void aConfirmationEndsOnlyTheRecoveryThatWasShown() throws IOException {
        var refused = run("recovery end --yes", openedAt(1), openedAt(2));
        assertEquals(0, ends.get());
        assertTrue(refused.code() == 1 && refused.err().contains("has changed"), refused::toString);

        assertEquals(0, run("recovery end --yes", openedAt(2), openedAt(2)).code());
        assertEquals(1, ends.get());
    }

    @Test
    void theArchiveIsResumedBeforeTheEndUnlessThatIsSkipped() throws IOException {
        var status = openedAt(1).setResumeReason("Writes are paused");
        var shown = run("recovery status", status);
        assertTrue(shown.lines().contains("  Writes are paused."), shown::toString);
        assertTrue(shown.lines().getLast().endsWith("archive resume --newer-heads"), shown::toString);
        var refused = run("recovery end --yes", status);
        assertTrue(refused.code() == 1 && refused.err().contains("--skip-resume"), refused::toString);
        assertEquals(0, run("recovery end --yes --skip-resume", status, status).code());
        assertEquals(1, ends.get());
    }

    @Test
    void neitherTheEndNorAResumptionIsAdvisedWhileTheClusterStillWaits() throws IOException {
        for (var resumeReason : List.of("", "Records may be unlisted")) {
            var status = openedAt(1).setEndRefusal("logs are not compared yet").setResumeReason(resumeReason);
            assertEquals(
                    "Wait, because logs are not compared yet. Then: weirlog recovery status",
                    run("recovery status", status).lines().getLast());
            var json = run("recovery status -o json", status).out();
            assertTrue(json.contains("\"end_refusal\":\"logs are not compared yet\""), json);
            assertTrue(json.contains("\"next_command\":\"weirlog recovery status\""), json);
        }
        var step = run("recovery status", openedAt(1)).lines().getLast();
        assertTrue(step.endsWith("weirlog recovery end"), step);
    }

    @Test
    void foundTopicsGetTheirConfigBeforeTheArchiveIsResumed() throws IOException {
        var status = openedAt(1).setResumeReason("Records may be unlisted").addFoundTopics("orders");
        var step = run("recovery status", status).lines().getLast();
        assertTrue(step.matches(".*remote.storage.enable.*archive resume --newer-heads"), step);
    }

    @Test
    void theNextStepTakesNoTopicForAnOption() throws IOException {
        assertEquals(List.of("--all-0"), parametersOfNextStep(StopReason.STOP_REASON_CONFLICT));
        assertEquals(List.of("--all", "0"), parametersOfNextStep(StopReason.STOP_REASON_NO_LOG));
    }

    @Test
    void oneHistoryIsChosenWhereverItHasALog() throws IOException {
        var status = openedAt(1);
        for (var topic : List.of("orders", "away")) {
            var conflict =
                    status.addStoppedPartitionsBuilder().setTopic(topic).setReason(StopReason.STOP_REASON_CONFLICT);
            conflict.addLogsBuilder().setBrokerId(1).setMostComplete(true);
            conflict.addLogsBuilder().setBrokerId(2).setLostHistory(true);
            conflict.addLogsBuilder().setBrokerId(3).setLostHistory(true).setMostComplete(topic.equals("orders"));
        }

        var partly = run("recovery choose-history lost", status, status, status);
        assertTrue(partly.code() == 1 && partly.err().contains("away-0"), partly::toString);
        assertEquals(
                0,
                run("recovery choose-history current", status, status, status).code());

        assertEquals(List.of("orders 3", "orders 1", "away 1"), choices);
        for (var wrong : List.of("", " newest")) {
            assertEquals(2, run("recovery choose-history" + wrong).code(), wrong);
        }
    }

    @Test
    void anEndIsReportedAlthoughItsAnswerWasLost() throws IOException {
        changes = false;
        var open = openedAt(1);
        var ended = openedAt(1).setOpen(false);
        assertPrints("the recovery has ended", run("recovery end --yes", open, open, ended));
        assertPrints("no recovery is open", run("recovery end --yes", ended));
    }

    @Test
    void aBrokerThatHasNotSeenTheRecoveryProvesNoEnd() throws IOException {
        changes = false;
        var behind = DescribeRecoveryResponse.newBuilder();
        assertPrints("no recovery is open", run("recovery end --yes", openedAt(1), openedAt(1), behind));
        var caughtUp = openedAt(1);
        assertPrints("no recovery is open", run("recovery end --yes", openedAt(1), openedAt(1), caughtUp));
    }

    @Test
    void aChangeNeedsNoRightToReadTheStatus() throws IOException {
        skips.add(ContinueRecoveryResponse.newBuilder().addSkippedBrokerIds(2).build());
        assertPrints("the recovery continues without broker 2", run("recovery continue"));
        assertEquals(0, run("recovery choose orders-0 --broker 1").code());
        assertEquals(List.of("orders 1"), choices);
    }

    @Test
    void aChoiceIsReportedAlthoughItsAnswerWasLost() throws IOException {
        changes = false;
        var status = openedAt(1);
        status.addStoppedPartitionsBuilder().setTopic("orders").setReason(StopReason.STOP_REASON_CONFLICT);
        status.addStoppedPartitionsBuilder().setTopic("equal").setReason(StopReason.STOP_REASON_WAITING);
        assertPrints(
                "orders-0 resumes with the log of broker 1; the others are kept as strays",
                run("recovery choose orders-0 --broker 1", status));
        assertPrints("broker 1 already leads orders-1", run("recovery choose orders-1 --broker 1", status));
        assertPrints("broker 1 already leads equal-0", run("recovery choose equal-0 --broker 1", status));
    }

    @Test
    void aSkipIsReportedAlthoughItsAnswerWasLost() throws IOException {
        var before = openedAt(1).addSkippedBrokerIds(1).addAwaitedBrokerIds(2);
        var after = openedAt(1).addSkippedBrokerIds(1).addSkippedBrokerIds(2);
        assertPrints("the recovery continues without broker 2", run("recovery continue", before, after));
        assertPrints("no recovery waits for a broker", run("recovery continue", after, after));
    }

    @Test
    void aBrokerThatIsFencedJustBeforeTheSkipIsNamed() throws IOException {
        skips.add(ContinueRecoveryResponse.newBuilder()
                .addSkippedBrokerIds(1)
                .addAwaitedBrokerIds(2)
                .build());
        var before = openedAt(1).addAwaitedBrokerIds(1).addAwaitedBrokerIds(2);
        var after = openedAt(1).addSkippedBrokerIds(1).addSkippedBrokerIds(2);
        assertPrints("the recovery continues without brokers 1, 2", run("recovery continue", before, after));
    }

    private static void assertPrints(String line, Console result) {
        assertEquals(List.of(line), result.lines(), result::toString);
        assertEquals(0, result.code(), result::toString);
    }

    private List<String> parametersOfNextStep(StopReason reason) throws IOException {
        var status = openedAt(1);
        status.addStoppedPartitionsBuilder().setTopic("--all").setReason(reason);
        var step = run("recovery status", status).lines().getLast();
        var words = step.replaceFirst(".*: weirlog ", "").replace("ID", "1").split(" ", -1);
        var parsed = Console.commands().commandLine().parseArgs(words);
        return parsed.subcommand().subcommand().matchedPositionals().stream()
                .flatMap(parameter -> parameter.originalStringValues().stream())
                .toList();
    }

    private static DescribeRecoveryResponse.Builder openedAt(long second) {
        return DescribeRecoveryResponse.newBuilder()
                .setOpen(true)
                .setOpenTime(Timestamp.newBuilder().setSeconds(second));
    }

    private Console run(String line, DescribeRecoveryResponse.Builder... statuses) throws IOException {
        var next = new AtomicInteger();
        var service = new ServiceBuilder(RecoveryServiceGrpc.getServiceDescriptor())
                .unary(RecoveryServiceGrpc.getDescribeRecoveryMethod(), _ -> {
                    if (statuses.length == 0) {
                        throw Status.PERMISSION_DENIED.asRuntimeException();
                    }
                    return statuses[next.getAndIncrement()].build();
                })
                .unary(
                        RecoveryServiceGrpc.getContinueRecoveryMethod(),
                        _ -> Objects.requireNonNullElse(skips.poll(), ContinueRecoveryResponse.getDefaultInstance()))
                .unary(RecoveryServiceGrpc.getChooseLogMethod(), choice -> {
                    choices.add(choice.getTopic() + " " + choice.getBrokerId());
                    return ChooseLogResponse.newBuilder().setChanged(changes).build();
                })
                .unary(RecoveryServiceGrpc.getEndRecoveryMethod(), _ -> {
                    ends.incrementAndGet();
                    return EndRecoveryResponse.newBuilder().setChanged(changes).build();
                });
        return runAgainst(service::build, line);
    }
}
