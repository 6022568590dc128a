package io.weirlog.deploy.kafka;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.TransactionListing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A Flink job copies numbers with its exactly-once sink, while each node is killed in turn. Then the job is killed in
/// a transaction, and restored from its last checkpoint. It commits the checkpoint's transactions again, and has to
/// find and abort the later ones: they would hold up readers for an hour.
@Tag("side-by-side")
@Needs(Tool.FLINK)
@Tag("long")
class FlinkTest {
    private static final int PARTITIONS = 3;
    private static final int SUBTASKS = 2;
    private static final String CHECKPOINT = "chk-";

    @TempDir
    private Path folder;

    @Test
    void eachNumberIsCopiedOnce() throws Exception {
        try (var nodes = KafkaNodes.start(folder)) {
            nodes.create("numbers", PARTITIONS);
            nodes.create("copies", PARTITIONS);
            try (var job = job(nodes, List.of());
                    var numbers = SteadyProducer.ofNumbers(nodes.bootstrap(), "numbers", PARTITIONS);
                    var copies = new CommittedNumbers(nodes.bootstrap(), "copies", PARTITIONS, PARTITIONS)) {
                new NodeKills(nodes, numbers::sent).eachInTurn(() -> copies.await(numbers.sent() + 1, job));
                Programs.killWhen(job, () -> hasUncommittedCopies(nodes));
                var count = numbers.finish();
                try (var restored = job(nodes, List.of(lastCheckpoint().toUri().toString()))) {
                    copies.await(count, restored);
                    copies.assertEachOnce(count, () -> job.output() + "\n" + restored.output());
                    var ids = nodes.admin.listTransactions().all().get().stream()
                            .map(TransactionListing::transactionalId)
                            .toList();
                    assertTrue(ids.size() > SUBTASKS * KafkaNodes.COUNT, () -> "no new ids for checkpoints: " + ids);
                    System.out.println(count + " numbers, each copied once, with " + ids.size() + " transactional ids");
                }
            }
        }
    }

    private Run job(KafkaNodes nodes, List<String> checkpoint) throws IOException, InterruptedException {
        var arguments = new ArrayList<>(List.of(
                nodes.bootstrap(),
                "numbers",
                "copies",
                Files.createDirectories(folder.resolve("flink")).toString()));
        arguments.addAll(checkpoint);
        return Programs.started(
                Programs.java(Programs.FLINK, "FlinkCopy.java", arguments.toArray(String[]::new)), "started");
    }

    private static boolean hasUncommittedCopies(KafkaNodes nodes) throws Exception {
        return nodes.ends("copies", PARTITIONS, READ_UNCOMMITTED) > nodes.ends("copies", PARTITIONS, READ_COMMITTED);
    }

    /// A checkpoint is complete once it has its metadata.
    private Path lastCheckpoint() throws IOException {
        try (var files = Files.walk(folder.resolve("flink/checkpoints"))) {
            return files.filter(file -> Files.exists(file.resolve("_metadata")))
                    .max(Comparator.comparingLong(checkpoint ->
                            Long.parseLong(checkpoint.getFileName().toString().substring(CHECKPOINT.length()))))
                    .orElseThrow();
        }
    }
}
