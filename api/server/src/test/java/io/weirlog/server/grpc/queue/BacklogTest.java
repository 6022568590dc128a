package io.weirlog.server.grpc.queue;

import static io.weirlog.server.fixture.SomeRequests.appendRequest;
import static io.weirlog.server.fixture.SomeRequests.partitionsRequest;
import static io.weirlog.server.fixture.TestQueue.settings;
import static io.weirlog.server.fixture.TestQueue.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Parked jobs on one node, with the offers of a real log.
@Tag("slow")
@Timeout(120)
class BacklogTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();

    @Test
    void aHotKeyStopsNoOtherAndKeepsItsOrderInAnAddedPartition() {
        var queue = queue("hot", settings().setOrderByKey(true).setMaxOpenJobs(500));
        append(queue, 0, "hot", 0, 20_000);
        var held = queue.takeOne();
        node.admin().createPartitions(partitionsRequest(queue.name(), 2));
        append(queue, 1, "hot", 20_000, 20_001);
        append(queue, 1, "other", 0, 1);
        assertEquals(List.of("other 0"), texts(queue.take(1)));
        assertEquals(20_000, queue.figures().getBlocked());
        queue.done(held);
        assertEquals(1, queue.describe().getPartitions(0).getStartOffset());
        // The take waits, because a parked job is read from the log again.
        assertEquals(List.of("hot 1"), texts(queue.take(queue.request().setMaxJobs(100))));
    }

    @Test
    void parkedRetriesCountForALoweredLimitOfOpenJobs() {
        var queue = queue(
                "retries", settings().setBackoff(ProtoTimes.duration(300_000)).setMaxOpenJobs(2001));
        append(queue, 0, "job", 0, 2002);
        for (int i = 0; i < 4; i++) {
            queue.settle(JobOutcome.JOB_OUTCOME_RETRY, queue.take(500));
        }
        assertEquals(List.of("job 2000"), texts(queue.take(1)));
        assertEquals(List.of(), texts(queue.poll()));
        assertEquals(2000, queue.figures().getWaiting());
    }

    private TestQueue queue(String name, QueueSettings.Builder settings) {
        return TestQueue.withJobs(node, SHARED.name(name)).create(settings);
    }

    private void append(TestQueue queue, int partition, String key, int from, int to) {
        var records = RecordList.newBuilder();
        for (int i = from; i < to; i++) {
            records.addRecords(Record.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(key + " " + i)));
        }
        node.producer().append(appendRequest(queue.name(), partition, records.build()));
    }
}
