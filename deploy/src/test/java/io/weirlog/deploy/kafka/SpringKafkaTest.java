package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A transactional `@KafkaListener` with two consumers copies numbers, while each node is killed in turn.
@Tag("side-by-side")
@Needs(Tool.SPRING_KAFKA)
@Tag("long")
class SpringKafkaTest {
    private static final int PARTITIONS = 3;

    @TempDir
    private Path folder;

    @Test
    void eachNumberIsCopiedOnce() throws Exception {
        try (var nodes = KafkaNodes.start(folder)) {
            nodes.create("numbers", PARTITIONS);
            nodes.create("copies", PARTITIONS);
            try (var program = Programs.started(
                            Programs.java(Programs.SPRING, "SpringCopy.java", nodes.bootstrap(), "numbers", "copies"),
                            "started");
                    var numbers = SteadyProducer.ofNumbers(nodes.bootstrap(), "numbers", PARTITIONS);
                    var copies = new CommittedNumbers(nodes.bootstrap(), "copies", PARTITIONS, PARTITIONS)) {
                new NodeKills(nodes, numbers::sent).eachInTurn(() -> copies.await(numbers.sent() + 1, program));
                var count = numbers.finish();
                copies.assertEachOnce(count, program::output);
                await(
                        () -> "the group has committed " + count + " offsets\n" + nodes.state("copying"),
                        () -> nodes.committed("copying", "numbers") == count);
                System.out.println(count + " numbers, each copied once");
            }
        }
    }
}
