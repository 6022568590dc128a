import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.Queues;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;

/// A program of the users of version 0.4.0: it uses what that version added, and prints the results. It is compiled
/// against the released client and must never change.
public final class Program {
    private static final String PARCELS = "parcels";
    private static final String VALUES = "parcels-value";
    private static final String SIZES = "parcels.Size";

    private Program() {}

    public static void main(String[] arguments) throws Exception {
        var client = WeirlogClient.builder()
                .bootstrap(arguments[0])
                .bootstrapOnly(true)
                .sameCluster(true)
                .token(System.getenv("WEIRLOG_TOKEN"))
                .build();
        try {
            System.out.println("identity: " + client.admin().clusterIdentity().isPresent());
            write(client, register(client));
            control(client.queues());
            cleanUp(client);
        } finally {
            client.close(Duration.ofSeconds(30));
        }
    }

    private static int register(WeirlogClient client) {
        var schemas = client.schemas();
        schemas.register(
                SIZES,
                avro("{'type': 'enum', 'name': 'Size', 'symbols': ['S', 'M', 'L']}")
                        .build());
        var parcel = avro("{'type': 'record', 'name': 'Parcel', 'fields': [{'name': 'size', 'type': 'Size'}]}")
                .addReferences(SchemaReference.newBuilder()
                        .setName("Size")
                        .setSubject(SIZES)
                        .setVersion(1))
                .build();
        int id = schemas.register(VALUES, parcel).getId();
        System.out.println("version: " + schemas.lookUp(VALUES, parcel).getVersion());
        System.out.println("text: " + schemas.get(id).getSchema().getText());
        System.out.println("referenced: " + schemas.referrers(SIZES, 1).equals(List.of(id)));
        System.out.println("subjects: " + schemas.subjects(PARCELS, false));
        System.out.println("level: " + schemas.settings(VALUES).getEffective().getLevel());
        schemas.setLevel(VALUES, CompatibilityLevel.COMPATIBILITY_LEVEL_FULL);
        var empty = avro("{'type': 'record', 'name': 'Parcel', 'fields': []}").build();
        for (var problem : schemas.check(VALUES, empty, OptionalInt.empty()).getIncompatibilitiesList()) {
            System.out.println("incompatible: " + problem.getRule() + " at " + problem.getPath());
        }
        try {
            schemas.register(VALUES, empty);
        } catch (WeirlogException refusal) {
            System.out.println("refused: " + refusal.reason());
        }
        return id;
    }

    private static SchemaDefinition.Builder avro(String text) {
        return SchemaDefinition.newBuilder().setText(text.replace('\'', '"'));
    }

    private static void write(WeirlogClient client, int id) {
        client.admin().createTopic(new NewTopic(PARCELS, 1, 1, Map.of("value.schema.required", "true")));
        client.admin().validateConfigs(PARCELS, Map.of("retention.ms", "3600000"));
        var value = ByteBuffer.allocate(6).putInt(1, id).array();
        try (var producer = client.producer()) {
            producer.send(ProducerRecord.of(PARCELS, value)).join();
            producer.send(ProducerRecord.of(PARCELS, value)).join();
            producer.send(ProducerRecord.of(PARCELS, "no schema")).join();
        } catch (CompletionException failure) {
            System.out.println("refused: " + ((WeirlogException) failure.getCause()).reason());
        }
        System.out.println("sent: " + client.metrics().recordsSent());
    }

    private static void control(Queues queues) throws InterruptedException {
        var partition = new PartitionRef(PARCELS, 0);
        queues.create(PARCELS, Map.of(), QueueSettings.builder().maxCrashes(3).build());
        queues.pause(PARCELS);
        System.out.println("paused: " + queues.listPaused());
        System.out.println("taken: " + queues.take(PARCELS, 1, Duration.ofMillis(50)));
        queues.resume(PARCELS);
        queues.settle(take(queues), JobResult.retry("busy", Duration.ofHours(1)));
        System.out.println("dropped: "
                + queues.drop(PARCELS, partition, take(queues).record().offset()));
        System.out.println("retried: " + queues.retry(PARCELS, partition, 0) + " " + queues.retryAll(PARCELS));
        queues.settle(take(queues), JobResult.bury("no such address"));
        while (queues.describe(PARCELS).figures().deadLetters() == 0) {
            Thread.sleep(20);
        }
        var status = queues.status(PARCELS);
        System.out.println("status: " + status.maxCrashes() + " " + status.put() + " " + status.goneBy());
        System.out.println("redriven: " + queues.redrive(PARCELS, 10));
        queues.settle(take(queues), JobResult.done());
    }

    private static Job take(Queues queues) {
        var job = queues.take(PARCELS, 1, Duration.ofSeconds(30)).get(0);
        var place = job.record().topic() + "@" + job.record().offset();
        System.out.println("job: " + place + " in attempt " + job.attempt() + ", suspect: " + job.suspect());
        return job;
    }

    private static void cleanUp(WeirlogClient client) {
        client.queues().delete(PARCELS);
        client.admin().deleteTopic(PARCELS + ".dead");
        System.out.println("warning: " + client.admin().deleteTopicWithWarning(PARCELS));
        for (var subject : List.of(VALUES, SIZES)) {
            client.schemas().delete(subject, OptionalInt.empty(), false);
            System.out.println("deleted: " + client.schemas().delete(subject, OptionalInt.empty(), true));
        }
    }
}
