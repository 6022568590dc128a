import java.nio.file.Path;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/// A Flink job that copies a topic exactly once, until it is killed. Arguments: `bootstrap.servers`, the input topic,
/// the output topic, a folder for its files, and optionally the checkpoint to restore.
///
/// The sink keeps its defaults: a new transactional id for each subtask and checkpoint, and a timeout of an hour.
public final class FlinkCopy {
    private static final String LOOPBACK = "127.0.0.1";

    private FlinkCopy() {}

    public static void main(String[] args) throws Exception {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        var configuration = localCluster(Path.of(args[3]));
        if (args.length > 4) {
            configuration.setString("execution.state-recovery.path", args[4]);
        }
        var source = KafkaSource.<String>builder()
                .setBootstrapServers(args[0])
                .setTopics(args[1])
                .setGroupId("copying")
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        var sink = KafkaSink.<String>builder()
                .setBootstrapServers(args[0])
                .setRecordSerializer(KafkaRecordSerializationSchema.builder()
                        .setTopic(args[2])
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix("copying")
                .build();
        var job = StreamExecutionEnvironment.createLocalEnvironment(2, configuration);
        job.fromSource(source, WatermarkStrategy.noWatermarks(), "input")
                .uid("input")
                .sinkTo(sink)
                .uid("output");
        var running = job.executeAsync("copying");
        System.out.println("started");
        running.getJobExecutionResult().get();
    }

    private static Configuration localCluster(Path folder) {
        var configuration = new Configuration();
        // By default its servers listen on all interfaces.
        configuration.setString("rest.address", LOOPBACK);
        configuration.setString("rest.bind-address", LOOPBACK);
        configuration.setString("rest.bind-port", "0");
        configuration.setString("jobmanager.rpc.address", LOOPBACK);
        configuration.setString("jobmanager.bind-host", LOOPBACK);
        configuration.setString("taskmanager.host", LOOPBACK);
        configuration.setString("taskmanager.bind-host", LOOPBACK);
        configuration.setString("security.delegation.tokens.enabled", "false");
        // A killed job does not remove its temporary files.
        configuration.setString("io.tmp.dirs", folder.toString());
        configuration.setString("web.tmpdir", folder.toString());
        configuration.setString(
                "execution.checkpointing.dir",
                folder.resolve("checkpoints").toUri().toString());
        configuration.setString("execution.checkpointing.interval", "500 ms");
        configuration.setString("execution.checkpointing.min-pause", "500 ms");
        // A busy machine may take longer than the default of 10 s.
        configuration.setString("pekko.ask.timeout", "60 s");
        return configuration;
    }
}
