package io.weirlog.deploy;

import static io.weirlog.fixture.Await.await;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.Isolation;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Reads whole topics.
public final class Records {
    /// A poll without records waits this long before the test sees that the reader has caught up.
    private static final Duration POLL = Duration.ofMillis(20);

    private Records() {}

    public static List<ConsumerRecord> committed(WeirlogClient client, String topic) {
        return readToEnd(
                client,
                ConsumerOptions.builder()
                        .topic(topic)
                        .start(StartAt.earliest())
                        .isolation(Isolation.READ_COMMITTED)
                        .build());
    }

    /// Returns the records in the order of partitions and offsets.
    public static List<ConsumerRecord> readToEnd(WeirlogClient client, ConsumerOptions options) {
        var records = new ArrayList<ConsumerRecord>();
        try (var consumer = client.consumer(options)) {
            await(() -> "reading comes to the end; so far " + records, () -> {
                records.addAll(consumer.poll(POLL));
                return consumer.caughtUp();
            });
        }
        records.sort(Comparator.comparing(ConsumerRecord::partitionRef).thenComparingLong(ConsumerRecord::offset));
        return records;
    }
}
