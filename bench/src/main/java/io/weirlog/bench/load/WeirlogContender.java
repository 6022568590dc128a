package io.weirlog.bench.load;

import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.client.Acks;
import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TlsOptions;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;

final class WeirlogContender implements Contender {
    private final Map<String, String> topicConfigs;
    private final WeirlogNodes nodes;
    private final WeirlogClient client;

    /// Connects to running nodes. Closing the contender stops them.
    WeirlogContender(WeirlogNodes nodes, String durability) {
        this(nodes, Map.of("durability", durability));
    }

    /// @param topicConfigs must include `durability`
    WeirlogContender(WeirlogNodes nodes, Map<String, String> topicConfigs) {
        this.topicConfigs = topicConfigs;
        this.nodes = nodes;
        var builder = WeirlogClient.builder().bootstrap(nodes.addresses().split(","));
        nodes.authority().map(TlsOptions::trusting).ifPresent(builder::tls);
        nodes.token().ifPresent(builder::token);
        client = builder.build();
    }

    WeirlogClient client() {
        return client;
    }

    @Override
    public Nodes nodes() {
        return nodes;
    }

    @Override
    public void createTopic(String topic, int partitions, int replicas) {
        var configs = new HashMap<>(topicConfigs);
        configs.put("min.insync.replicas", Integer.toString(Contender.minInSync(replicas)));
        client.admin().createTopic(new NewTopic(topic, partitions, replicas, configs));
    }

    @Override
    public void deleteTopic(String topic) {
        client.admin().deleteTopic(topic);
    }

    @Override
    public Writer writer(String topic, Writing writing) {
        var producer = client.producer(options(writing));
        return new Writer() {
            @Override
            public void send(byte[] value, Outcome outcome) {
                producer.send(ProducerRecord.of(topic, value), outcome);
            }

            @Override
            public void send(int partition, byte[] value, Outcome outcome) {
                producer.send(ProducerRecord.of(topic, value).toPartition(partition), outcome);
            }

            @Override
            public void send(byte[] key, byte[] value, Outcome outcome) {
                producer.send(ProducerRecord.of(topic, key, value), outcome);
            }

            @Override
            public void flush() {
                producer.flush(Duration.ofMinutes(2));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    private static ProducerOptions options(Writing writing) {
        var options = ProducerOptions.builder()
                .acks(Acks.valueOf(writing.acks().toUpperCase(Locale.ROOT)))
                .compression(writing.compression())
                .idempotent(writing.idempotent());
        writing.batching().ifPresent(own -> options.linger(own.linger()).batchBytes(own.bytes()));
        return options.build();
    }

    @Override
    public TransactionalWriter transactionalWriter(String topic, Writing writing) {
        var producer = client.transactions(
                TransactionOptions.builder(topic).records(options(writing)).build());
        return new TransactionalWriter() {
            @Override
            public void write(java.util.function.Consumer<Transaction> block) {
                producer.run(open -> block.accept(new Transaction() {
                    @Override
                    public void send(byte[] value) {
                        open.send(ProducerRecord.of(topic, value));
                    }

                    @Override
                    public void send(int partition, byte[] value) {
                        open.send(ProducerRecord.of(topic, value).toPartition(partition));
                    }
                }));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    private Consumer consumer(String topic) {
        return client.consumer(
                ConsumerOptions.builder().topic(topic).start(StartAt.earliest()).build());
    }

    @Override
    public Reader reader(String topic) {
        var consumer = consumer(topic);
        return new Reader() {
            @Override
            public void poll(Duration waitMax, java.util.function.Consumer<byte[]> values) {
                for (var record : consumer.poll(waitMax)) {
                    values.accept(Objects.requireNonNull(record.value()));
                }
            }

            @Override
            public void close() {
                consumer.close();
            }
        };
    }

    @Override
    public JobQueue queue(String topic, int partitions) {
        return new WeirlogQueue(nodes, topic, Objects.requireNonNull(topicConfigs.get("durability")));
    }

    @Override
    public OptionalInt leader(String topic, int partition) {
        return client.admin().describeTopic(topic).partitions().get(partition).leader().stream()
                .mapToInt(leader -> leader.broker().value())
                .findFirst();
    }

    @Override
    public boolean isInSync(String topic) {
        return client.admin().describeTopic(topic).partitions().stream()
                .allMatch(one -> one.inSyncReplicas().size() == one.replicas().size());
    }

    @Override
    public void close() {
        client.close();
        nodes.close();
    }
}
