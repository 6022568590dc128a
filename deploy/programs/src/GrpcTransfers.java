import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.Isolation;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TransactionAbortedException;
import io.weirlog.client.TransactionInDoubtException;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.TransactionalProducer;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;

/// `Transfers` with Weirlog's Java client, written as `docs/guides/client.md` says. It runs until it is killed, or
/// gets an error that no passing fault should cause. Arguments: the brokers with commas between them, the topic
/// with the numbers, the one for the results, the group, and a transactional id.
public final class GrpcTransfers {
    private static final int PARTITIONS = 6;

    private GrpcTransfers() {}

    public static void main(String[] args) {
        System.out.println("Weirlog's client");
        var group = GroupOptions.builder(args[3])
                .topic(args[1])
                .isolation(Isolation.READ_COMMITTED)
                .sessionTimeout(Duration.ofSeconds(6))
                .build();
        var transactions = TransactionOptions.builder(args[4])
                .timeout(Duration.ofSeconds(8))
                .build();
        try (var client = WeirlogClient.connect(args[0].split(","));
                var consumer = client.groupConsumer(group)) {
            while (true) {
                try (var producer = client.transactions(transactions)) {
                    transfer(consumer, producer, args[2]);
                } catch (TransactionInDoubtException e) {
                    System.out.println("begins anew: " + e);
                }
            }
        }
    }

    private static void transfer(GroupConsumer consumer, TransactionalProducer producer, String topic) {
        while (true) {
            try {
                producer.transform(consumer, Duration.ofMillis(100), (numbers, transaction) -> {
                    for (var number : numbers) {
                        transaction.send(result(topic, number));
                    }
                });
            } catch (TransactionAbortedException e) {
                System.out.println("aborted: " + e);
            }
        }
    }

    /// The numbers of one partition go to all.
    private static ProducerRecord result(String topic, ConsumerRecord number) {
        var text = number.valueText().orElseThrow();
        return ProducerRecord.of(topic, text).toPartition((int) (Long.parseLong(text) / PARTITIONS % PARTITIONS));
    }
}
