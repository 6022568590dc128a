package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.v1.SchemaType;
import java.time.Duration;
import java.util.List;

/// A new queue, a transaction, a schema and the trash, all with their defaults. They must work on the data of every
/// release, also of one that had none of these features.
final class NewWork {
    private static final String QUEUE = "new-work";
    private static final String JOB = "the first job";

    private NewWork() {}

    static void check(WeirlogClient client) {
        var queues = client.queues();
        queues.create(QUEUE);
        try (var producer = client.transactions(QUEUE)) {
            producer.run(transaction -> transaction.send(ProducerRecord.of(QUEUE, JOB)));
        }
        var job = queues.take(QUEUE, 1, Duration.ofMinutes(1)).getFirst();
        assertEquals(JOB, job.text());
        queues.settle(job, JobResult.bury("hopeless"));
        await(
                "the letter is written",
                () -> KeptData.committedValues(client, QUEUE + ".dead").equals(List.of(JOB)));

        var schema = KeptSchemas.schema(SchemaType.SCHEMA_TYPE_AVRO, "{'type':'fixed','name':'NewWork','size':4}");
        int id = client.schemas().register(QUEUE + "-value", schema).getId();
        assertEquals(schema.getText(), client.schemas().get(id).getSchema().getText());

        client.admin().deleteTopic(QUEUE);
        await("the topic is in the trash", () -> client.trash().list(QUEUE).getEntriesCount() == 1);
    }
}
