package io.weirlog.deploy.behaviour;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.TrashRestore;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Uses the Java library's trash without options. It is a class of its own, because older libraries lack its types.
record TrashProgram(WeirlogClient client, Results results) {
    private static final String TOPIC = "java-mistake";

    void run() {
        client.admin().createTopic(NewTopic.named(TOPIC).withPartitions(1));
        try (var producer = client.producer()) {
            List.of("first", "second")
                    .forEach(value -> producer.send(TOPIC, value).join());
        }
        results.put(
                "java: seconds that the trash keeps",
                client.trash().list().getKeep().getSeconds());
        client.admin().deleteTopic(TOPIC);
        restore("java: a deleted topic");
        client.admin().deleteRecords(Map.of(new PartitionRef(TOPIC, 0), 1L));
        restore("java: deleted records");
    }

    private void restore(String name) {
        var report = client.trash().restore(TrashRestore.of(TOPIC), Duration.ofMinutes(1), _ -> {});
        var topic = report.topics().getFirst().getName();
        results.put(name + ": restored as", topic);
        try (var consumer =
                client.consumer(ConsumerOptions.builder().topic(topic).build())) {
            results.put(
                    name + ": first restored record",
                    PollLoops.next(consumer::poll).getFirst().valueText().orElse(""));
        }
    }
}
