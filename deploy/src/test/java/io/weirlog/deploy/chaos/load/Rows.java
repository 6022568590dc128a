package io.weirlog.deploy.chaos.load;

import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.ProducerRecord;
import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Row;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Translates between a history's records and those of both protocols.
final class Rows {
    private Rows() {}

    static Row of(ConsumerRecord record) {
        return new Row(
                record.partition(),
                record.offset(),
                new Item(record.keyText().orElse(""), record.valueText().orElse("")));
    }

    static Row of(org.apache.kafka.clients.consumer.ConsumerRecord<String, String> record) {
        return new Row(
                record.partition(),
                record.offset(),
                new Item(Objects.toString(record.key(), ""), Objects.toString(record.value(), "")));
    }

    static Set<Item> items(List<Row> rows) {
        return rows.stream().map(Row::item).collect(Collectors.toSet());
    }

    static ProducerRecord toGrpc(String topic, Item item) {
        return item.value().isEmpty()
                ? ProducerRecord.of(topic, item.key().getBytes(StandardCharsets.UTF_8), null)
                : ProducerRecord.of(topic, item.key(), item.value());
    }

    static org.apache.kafka.clients.producer.ProducerRecord<String, String> toKafka(String topic, Item item) {
        return new org.apache.kafka.clients.producer.ProducerRecord<>(topic, item.key(), item.value());
    }
}
