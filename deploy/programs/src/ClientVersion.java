import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;

/// The version of Kafka's clients on the class path. Kafka's own class for this has moved between releases.
final class ClientVersion {
    private ClientVersion() {}

    static String get() {
        try (var file = ClassLoader.getSystemResourceAsStream("kafka/kafka-version.properties")) {
            var properties = new Properties();
            properties.load(file);
            return properties.getProperty("version");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
