package io.weirlog.server.coordinator;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.server.coordinator.Counters.Add;
import io.weirlog.server.coordinator.Counters.NotYet;
import io.weirlog.server.coordinator.Counters.Read;
import io.weirlog.server.coordinator.Counters.Refused;
import io.weirlog.server.coordinator.Counters.Reply;
import io.weirlog.server.coordinator.Counters.Request;
import io.weirlog.server.coordinator.Counters.Total;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Machines on real logs, whose leaders change and whose appends fail.
@Timeout(120)
class CoordinatorsTest {
    private static final String TOPIC = "__counters";
    private static final Answer<Reply> NOBODY = new Answer.NotCoordinator<>();

    @AutoClose
    private LoneBroker broker;

    private Coordinators<Request, Reply> counters;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LoneBroker(folder);
        counters = broker.coordinate(new Counters(new CoordinatorTopic(TOPIC, 3, Map.of())));
        broker.create(TOPIC, 3);
    }

    private static Answer<Reply> told(Reply reply) {
        return new Answer.Given<>(reply);
    }

    private static Answer<Reply> once(Coordinators<Request, Reply> all, String name, Request request) {
        return all.ask(name, request).orTimeout(30, TimeUnit.SECONDS).join();
    }

    /// As a client does: again and again until a coordinator answers.
    private static Answer<Reply> ask(Coordinators<Request, Reply> all, String name, Request request) {
        var answer = new AtomicReference<>(NOBODY);
        await(() -> {
            answer.set(once(all, name, request));
            return answer.get() instanceof Answer.Given<Reply>(var reply) && !(reply instanceof NotYet);
        });
        return answer.get();
    }

    private Answer<Reply> ask(String name, Request request) {
        return ask(counters, name, request);
    }

    @Test
    void requestsThatWaitHoldUpNothingUrgent() {
        ask("a", new Add("a", 1));
        var patient = new Read("a", 600_000);
        for (int i = 0; i < PendingAnswers.REQUESTS_MAX; i++) {
            var _ = counters.ask("a", patient);
        }
        await(() -> counters.ask("a", patient).isDone());
        assertEquals(told(new Total(2)), once(counters, "a", new Add("a", 1)));
    }

    @Test
    void whatIsAnsweredEveryLaterLeaderKnows() {
        for (int epoch = 0; epoch < 3; epoch++) {
            for (int number = 0; number < 10; number++) {
                assertEquals(told(new Total(epoch + 1)), ask("c" + number, new Add("c" + number, 1)));
            }
            broker.elect(TOPIC, LoneBroker.SELF);
        }
        assertEquals(told(new Total(3)), ask("c0", new Read("c0", 0)));
    }

    @Test
    void whoLeadsNoLongerSendsItsAskersAway() {
        assertEquals(told(new Total(5)), ask("a", new Add("a", 5)));
        var waits = counters.ask("a", new Read("a", 3_600_000));
        assertEquals(told(new Total(5)), ask("a", new Read("a", 0)));
        assertFalse(waits.isDone());
        broker.elect(TOPIC, LoneBroker.ANOTHER);
        assertEquals(NOBODY, waits.orTimeout(30, TimeUnit.SECONDS).join());
        assertEquals(NOBODY, once(counters, "a", new Read("a", 0)));
        broker.elect(TOPIC, LoneBroker.SELF);
        assertEquals(told(new Total(5)), ask("a", new Read("a", 0)));
    }

    /// The machine has counted it already when it hears that it is not in the log.
    @Test
    void aRefusedAppendIsForgottenWithItsMachine() {
        assertEquals(told(new Total(1)), ask("a", new Add("a", 1)));
        broker.faults().refusesNext.set(true);
        assertEquals(NOBODY, once(counters, "a", new Add("a", 10)));
        assertEquals(told(new Total(1)), ask("a", new Read("a", 0)));
    }

    @Test
    void whatBecameOfAnUnknownAppendIsReadFromTheLog() {
        assertEquals(told(new Total(1)), ask("a", new Add("a", 1)));
        broker.faults().losesNextAnswer.set(true);
        assertEquals(NOBODY, once(counters, "a", new Add("a", 10)));
        assertEquals(told(new Total(11)), ask("a", new Read("a", 0)));
    }

    /// The coordinator stays, so that what it remembers besides its records does.
    @Test
    void withoutEnoughReplicasOnlyWritesFail() {
        assertEquals(told(new Total(1)), ask("a", new Add("a", 1)));
        var waits = counters.ask("a", new Read("a", 3_600_000));
        broker.faults().lacksReplicas.set(true);
        assertEquals(told(new NotYet("too few replicas are in sync")), once(counters, "a", new Add("a", 1)));
        assertEquals(told(new Total(1)), once(counters, "a", new Read("a", 0)));
        broker.faults().lacksReplicas.set(false);
        assertEquals(told(new Total(2)), once(counters, "a", new Add("a", 1)));
        assertFalse(waits.isDone());
    }

    @Test
    void theMachineRefusesAndTicks() {
        assertEquals(told(new Refused("counters only go up")), ask("a", new Add("a", -1)));
        assertEquals(told(new Total(2)), ask("a", new Add("a", 2)));
        assertEquals(told(new Total(2)), ask("a", new Read("a", 100)), "nothing but a tick answers it");
    }

    @Test
    void kindsOnOneBrokerDoNotMeet() {
        var others = broker.coordinate(new Counters(new CoordinatorTopic("__others", 1, Map.of())));
        assertEquals(NOBODY, once(others, "a", new Add("a", 100)), "its topic is not there");
        broker.create("__others", 1);
        assertEquals(told(new Total(100)), ask(others, "a", new Add("a", 100)));
        assertEquals(told(new Total(1)), ask("a", new Add("a", 1)));
        assertEquals(3, counters.partitions().size());
        assertEquals(1, others.partitions().size());
        broker.elect("__others", LoneBroker.ANOTHER);
        assertEquals(NOBODY, once(others, "a", new Read("a", 0)));
        assertEquals(told(new Total(1)), ask("a", new Read("a", 0)));
    }
}
