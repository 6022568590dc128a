package io.weirlog.cli.drill;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.Console;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchedPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A log is damaged. `LostLogDrillsTest` of `deploy` has the missing logs.
@Tag("slow")
class LogDrillsTest extends LocalDrill {
    private static final String PAGE = "runbooks/damaged-log.md#";
    private static final String FIRST_SEGMENT = "00000000000000000000.log";

    @Test
    @Drill(of = "guides/disks.md#a-damaged-log")
    @Drill(
            of = PAGE + "symptoms",
            runs = {"explain cluster", "explain broker ID"},
            withOutput = true)
    @Drill(
            of = PAGE + "no-good-copy",
            runs = {"cluster health", "explain cluster"},
            withOutput = true)
    @Drill(of = PAGE + "compaction-fails", withOutput = true)
    @Drill(of = PAGE + "the-scrubber-is-overdue", runs = "explain broker ID", withOutput = true)
    @Drill(of = PAGE + "verify", withOutput = true)
    void damageIsRepairedWhileAGoodCopyExistsAndSkippedWithConsentOtherwise() throws Exception {
        begin(cluster(3, 1));
        topics.create(ORDERS, Map.of(), 2, 3);
        topics.write(ORDERS, 10_000, 10_003);
        var all = Topics.numbers(10_000, 10_003);

        damage(log(2, ORDERS).resolve(FIRST_SEGMENT), "10000");
        assertEquals(
                ErrorReason.ERROR_REASON_STORAGE_FAILED, fetch().getProblem().getReason());
        await(() -> fetchedValues().equals(all));
        // The Java consumer gets encoded batches, and finds the damage itself.
        damage(log(2, ORDERS).resolve(FIRST_SEGMENT), "10001");
        assertEquals(
                all,
                operator.improvise("consume orders --max-records 3 --print value --timeout 60s")
                        .lines());

        damage(log(2, ORDERS).resolve(FIRST_SEGMENT), "10000");
        damage(log(3, ORDERS).resolve(FIRST_SEGMENT), "10000");
        await(() -> fetch().getProblem().getReason() == ErrorReason.ERROR_REASON_LOG_CORRUPT);
        operator.awaitOutput("cluster health", "a good copy of offsets 0 to 0");
        var advice = "topic skip-lost orders --partition 0 --first 0 --last 0";
        operator.awaitOutput("explain cluster", "weirlog " + advice);
        operator.awaitStep("explain cluster", advice);
        for (var subject : List.of("topic orders", "broker 2")) {
            awaitImprovised("explain " + subject, "weirlog " + advice);
        }
        assertEquals(1, operator.improvise(advice).code(), "without consent");
        assertEquals(
                Console.failure(1, "no replica has lost records within orders-0 from offset 1 to 2"),
                operator.improvise("topic skip-lost orders --partition 0 --first 1 --last 2 --yes"));
        assertContains(operator.step("topic skip-lost"), "broker 2 skips the offsets 0 to 0 of orders-0");

        await(() -> fetchedValues().equals(all.subList(1, 3)));
        topics.assertContinues(ORDERS, 10_001, 10_003);
        awaitHealthy();
        operator.awaitStep("explain partition", "orders-0");

        topics.create("customers", Map.of(), 2, 3);
        topics.write("customers", 10_000, 10_003);
        damage(log(3, "customers").resolve(FIRST_SEGMENT), "10001");
        operator.awaitStep("topic scrub", "broker 3: customers-0");
        awaitHealthy();
        operator.attempt("explain broker ID", "ID", 2);
        operator.step("config set");
        operator.awaitStep("topic scrub", "no damage");
        assertRecovered();
    }

    /// A report lacks what a busy broker has not told yet.
    private void awaitImprovised(String line, String text) {
        await(
                () -> text + " in " + operator.improvise(line),
                () -> operator.improvise(line).out().contains(text));
    }

    /// Broker 1 has no replica: it decodes what the leader relays.
    private FetchedPartition fetch() {
        return nodes.node(1).fetch(ORDERS, 0, 0);
    }

    private List<String> fetchedValues() {
        return fetch().getRecords().getRecordsList().stream()
                .map(record -> record.getValue().toStringUtf8())
                .toList();
    }
}
