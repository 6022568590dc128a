package io.weirlog.deploy.chaos.load;

import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaVersion;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;

/// Two clients register the same series of schemas in two subjects. Each of the first three brokers is asked for the
/// newest id, and a topic that demands schemas gets records with it.
final class SchemaLoad extends Load {
    private static final String TOPIC = "load-schemas";
    private static final String VALUES = TOPIC + "-value";
    private static final Pattern NAME = Pattern.compile("\"(f\\d+)\"");
    private static final Duration PERIOD = Duration.ofSeconds(2);
    /// A very long run begins the series again, because a subject's share of a small heap holds about 4,500 versions.
    private static final int SCHEMAS_MAX = 3_000;

    /// The first calls are quick. A run may end after one short step, and the judge wants ten successes.
    private static final int QUICK_CALLS = 10;
    private static final Duration QUICK_PERIOD = Duration.ofMillis(100);

    /// The id that the subject of values has acknowledged last.
    private volatile int newestId;

    SchemaLoad(Target target, Recorder recorder) {
        super(target, recorder);
    }

    /// The first registration creates the registry's topic, while all brokers are there to take its replicas.
    @Override
    void create() {
        await("the first registration", () -> {
            register(VALUES, 0);
            return true;
        });
        createTopic(TOPIC, 1, Map.of("value.schema.required", "true"));
    }

    @Override
    void start() {
        for (var subject : List.of(VALUES, TOPIC + "-key")) {
            var lane = recorder.lane("registrar" + subject.substring(TOPIC.length()), Activity.SCHEMAS, 0);
            // A failed registration is repeated, so it must find the id that it may have taken.
            writers.start(lane.client(), () -> repeat(lane, () -> register(subject, 1 + successes(lane))));
        }
        var lane = recorder.lane("grpc-writer", Activity.SCHEMAS, 0);
        writers.start(lane.client(), () -> {
            try (var producer = client.producer(Target.PRODUCER)) {
                repeat(lane, () -> writeNewest(producer, lane));
            }
        });
        // These readers have no lanes, because each waits as long as its broker is away.
        for (var address : target.addresses()) {
            var name = "reader-at-" + address;
            readers.start(name, () -> {
                try (var broker = target.connectOnlyTo(address)) {
                    readers.repeat(PERIOD, () -> readNewest(broker, name));
                }
            });
        }
        await("the first calls", () -> recorder.successes().values().stream().allMatch(count -> count >= QUICK_CALLS));
    }

    private long successes(Lane lane) {
        return recorder.successes().getOrDefault(lane, 0L);
    }

    private void repeat(Lane lane, Runnable call) {
        Runnable step = () -> {
            recorder.waitsSince(lane, recorder.now());
            call.run();
            recorder.succeeded(lane, recorder.now());
        };
        writers.repeatWhile(() -> successes(lane) < QUICK_CALLS, QUICK_PERIOD, step);
        writers.repeat(PERIOD, step);
    }

    /// Each schema can read every other, because its one field has a default.
    private void register(String subject, long number) {
        var text = "{'type':'record','name':'R','fields':[{'name':'f%d','type':'int','default':0}]}"
                .formatted(number % SCHEMAS_MAX);
        var schema =
                SchemaDefinition.newBuilder().setText(text.replace('\'', '"')).build();
        var version = client.schemas().register(subject, schema);
        recorder.add(new Event.Registered(version(version, schema)));
        if (subject.equals(VALUES)) {
            newestId = version.getId();
        }
    }

    private void writeNewest(Producer producer, Lane lane) {
        int id = newestId;
        try {
            producer.send(ProducerRecord.of(
                            TOPIC, ByteBuffer.allocate(6).putInt(1, id).array()))
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof WeirlogException cause
                    && cause.reason() == ErrorReason.ERROR_REASON_INVALID_RECORD) {
                recorder.add(new Event.IdDenied(lane.client(), id, cause.toString()));
            }
            throw e;
        }
    }

    private void readNewest(WeirlogClient broker, String name) {
        int id = newestId;
        try {
            recorder.add(
                    new Event.SchemaRead(schema(id, broker.schemas().get(id).getSchema())));
        } catch (WeirlogException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA) {
                recorder.add(new Event.IdDenied(name, id, e.toString()));
            }
            throw e;
        }
    }

    private static Event.Version version(SchemaVersion version, SchemaDefinition schema) {
        return new Event.Version(version.getSubject(), version.getVersion(), schema(version.getId(), schema));
    }

    private static Event.Schema schema(int id, SchemaDefinition schema) {
        var name = NAME.matcher(schema.getText());
        return new Event.Schema(id, name.find() ? name.group(1) : schema.getText());
    }

    @Override
    void conclude() {
        var all = ListSchemaVersionsRequest.newBuilder().setSubjectPrefix(TOPIC).setIncludeSchemas(true);
        await("the final list of schemas", () -> {
            client.schemas()
                    .versions(all.build())
                    .forEach(kept -> recorder.add(new Event.Kept(version(kept, kept.getSchema()))));
            return true;
        });
    }
}
