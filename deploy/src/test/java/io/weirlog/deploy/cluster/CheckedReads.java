package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.OffsetOutOfRangeException;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.kafka.CommittedReader;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Reads a [LockstepLoad]'s topic once, from its start. Each record must be the next of its partition, and have the
/// value that was written. A reader may get an error instead, and then asks for the same offset again.
final class CheckedReads {
    private final String topic;
    private final long end;
    private final long[] positions;
    private String lastError = "none";

    /// @param end how far each partition must be read
    CheckedReads(String topic, int partitions, long end) {
        this.topic = topic;
        this.end = end;
        this.positions = new long[partitions];
    }

    /// The Java client gets encoded batches.
    void overGrpc(WeirlogClient client) {
        var options = ConsumerOptions.builder();
        partitions().forEach(partition -> options.partition(topic, partition, StartAt.offset(0)));
        try (var consumer = client.consumer(options.build())) {
            await(this::toString, () -> {
                try {
                    for (var record : consumer.poll(Duration.ofMillis(200))) {
                        take(
                                record.partition(),
                                record.offset(),
                                record.valueText().orElse(""));
                    }
                } catch (OffsetOutOfRangeException e) {
                    throw e;
                } catch (WeirlogException e) {
                    lastError = e.getMessage();
                    consumer.assignment()
                            .forEach(one -> consumer.seek(one, StartAt.offset(positions[one.partition()])));
                }
                return partitions().allMatch(this::isRead);
            });
        }
    }

    /// The brokers decode. They take turns, so most requests are forwarded.
    void overHttp(List<String> addresses) throws Exception {
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (var number = 0; number < positions.length; number++) {
                var partition = number;
                await(this::toString, () -> fetch(http, addresses.get(partition / 2 % addresses.size()), partition));
            }
        }
    }

    private boolean fetch(HttpClient http, String address, int partition) throws IOException, InterruptedException {
        var uri = URI.create("http://%s/v1/topics/%s/records?partition=%d&offset=%d&max_records=1000"
                .formatted(address, topic, partition, positions[partition]));
        var request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(50));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            lastError = response.body();
            assertFalse(lastError.contains("OUT_OF_RANGE"), lastError);
            return false;
        }
        var answer = JsonParser.parseString(response.body()).getAsJsonObject();
        for (var element : answer.getAsJsonArray("records")) {
            var record = element.getAsJsonObject();
            take(
                    partition,
                    record.get("offset").getAsLong(),
                    record.get("value").getAsString());
        }
        assertEquals(positions[partition], answer.get("next_offset").getAsLong(), uri::toString);
        return isRead(partition);
    }

    /// Kafka's consumer throws if it gets a damaged batch.
    void overKafka(List<String> addresses) {
        try (var reader = new CommittedReader(
                String.join(",", addresses),
                topic,
                positions.length,
                record -> take(record.partition(), record.offset(), record.value()))) {
            reader.readToEnds();
        }
        assertTrue(partitions().allMatch(this::isRead), this::toString);
    }

    private IntStream partitions() {
        return IntStream.range(0, positions.length);
    }

    private void take(int partition, long offset, String value) {
        assertEquals(positions[partition]++, offset, () -> "the next offset of " + topic + "-" + partition);
        assertEquals(LockstepLoad.valueAt(partition, offset), value, () -> topic + "-" + partition + " at " + offset);
    }

    private boolean isRead(int partition) {
        return positions[partition] >= end;
    }

    @Override
    public String toString() {
        return "read to " + Arrays.toString(positions) + " of " + end + "; last error: " + lastError;
    }
}
