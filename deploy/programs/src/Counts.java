import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/// A program over Kafka Streams that counts words, until it is killed. Arguments: `bootstrap.servers`, the topic with
/// the words, the one for their counts, a folder for its state, a `processing.guarantee`, and optionally a file of
/// further configs.
public final class Counts {
    private Counts() {}

    public static void main(String[] args) throws IOException {
        var configs = new Properties();
        configs.put(StreamsConfig.APPLICATION_ID_CONFIG, "counting");
        configs.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, args[0]);
        configs.put(StreamsConfig.STATE_DIR_CONFIG, args[3]);
        configs.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, 3);
        configs.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, 2);
        configs.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 200);
        configs.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, args[4]);
        // Every count is written, not only the last one before a commit.
        configs.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        // Those that a killed process leaves behind hold up the next one for so long.
        configs.put(StreamsConfig.consumerPrefix("session.timeout.ms"), 6_000);
        configs.put(StreamsConfig.consumerPrefix("heartbeat.interval.ms"), 1_000);
        configs.put(StreamsConfig.producerPrefix("transaction.timeout.ms"), 8_000);
        // A broker that is stopped or cut off holds up a request for so long.
        configs.put(StreamsConfig.REQUEST_TIMEOUT_MS_CONFIG, 5_000);
        // A new instance gets its share of the tasks at once, however long their changelogs are.
        configs.put(StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, Long.MAX_VALUE);
        if (args.length > 5) {
            try (var file = Files.newBufferedReader(Path.of(args[5]))) {
                configs.load(file);
            }
        }

        var text = Serdes.String();
        var words = new StreamsBuilder();
        words.stream(args[1], Consumed.with(text, text))
                .groupBy((_, word) -> word, Grouped.with("by-word", text, text))
                // In memory: a killed process has nothing left of it but the changelog.
                .count(Materialized.<String, Long>as(Stores.inMemoryKeyValueStore("counts"))
                        .withKeySerde(text)
                        .withValueSerde(Serdes.Long()))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(args[2], Produced.with(text, text));

        var streams = new KafkaStreams(words.build(), configs);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
