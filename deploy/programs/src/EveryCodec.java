import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.StartAt;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.record.Compression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// Writes a record with each codec over TLS, and prints the keys that it reads back: `EveryCodec ADDRESS AUTHORITY`.
final class EveryCodec {
    public static void main(String[] arguments) {
        var tls = TlsOptions.trusting(Path.of(arguments[1]));
        try (var client =
                WeirlogClient.builder().bootstrap(arguments[0]).tls(tls).build()) {
            client.admin().createTopic(new NewTopic("codecs", 1, 1, Map.of()));
            for (var codec : Compression.values()) {
                var options = ProducerOptions.builder().compression(codec).build();
                try (var producer = client.producer(options)) {
                    producer.send("codecs", codec.name(), "a value").join();
                }
            }
            var options = ConsumerOptions.builder().topic("codecs").start(StartAt.earliest());
            try (var consumer = client.consumer(options.build())) {
                while (!consumer.caughtUp()) {
                    consumer.poll(Duration.ofSeconds(1))
                            .forEach(record ->
                                    System.out.println(record.keyText().orElseThrow()));
                }
            }
        }
    }
}
