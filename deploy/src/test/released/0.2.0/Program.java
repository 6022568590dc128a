import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.Isolation;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerFencedException;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.ResourceType;
import io.weirlog.client.StartAt;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A program of the users of version 0.2.0: it uses what that version added, and prints what came of it. It is compiled
/// against the released client and must never change.
public final class Program {
    private Program() {}

    public static void main(String[] arguments) throws Exception {
        try (var client = WeirlogClient.connect(arguments[0])) {
            for (var topic : List.of("transfers", "receipts")) {
                client.admin().createTopic(NewTopic.named(topic).withPartitions(1));
            }
            write(client);
            transform(client);
            grant(client, arguments[0]);
            client.groups().delete("clerks");
            client.admin().deleteTopic("transfers");
            client.admin().deleteTopic("receipts");
        }
    }

    private static void write(WeirlogClient client) {
        var options = TransactionOptions.builder("bank")
                .timeout(Duration.ofMinutes(5))
                .build();
        try (var first = client.transactions(options);
                var second = client.transactions(options)) {
            first.run(transaction -> {
                transaction.send("transfers", "ann", "-10");
                transaction.send("transfers", "bob", "+10");
            });
            try {
                first.run(transaction -> {
                    transaction.send("transfers", "ann", "-1000");
                    throw new IllegalStateException("overdrawn");
                });
            } catch (IllegalStateException e) {
                System.out.println("aborted: " + e.getMessage());
            }
            second.run(transaction -> transaction.send("transfers", "bob", "-5"));
            try {
                first.run(transaction -> transaction.send("transfers", "ann", "+1000"));
            } catch (ProducerFencedException e) {
                System.out.println("fenced: " + e.reason());
            }
        }
        System.out.println("timeout: " + client.transactions().describe("bank").timeout());
    }

    private static void transform(WeirlogClient client) {
        var options = GroupOptions.builder("clerks")
                .topic("transfers")
                .isolation(Isolation.READ_COMMITTED)
                .manualCommits()
                .build();
        try (var consumer = client.groupConsumer(options);
                var producer = client.transactions("clerk")) {
            for (int done = 0; done < 3; ) {
                done += producer.transform(
                        consumer,
                        Duration.ofSeconds(1),
                        (records, transaction) -> records.forEach(record -> transaction.send(
                                "receipts",
                                record.keyText().orElse("") + " "
                                        + record.valueText().orElse(""))));
            }
        }
        var reading = ConsumerOptions.builder()
                .topic("receipts")
                .start(StartAt.earliest())
                .isolation(Isolation.READ_COMMITTED)
                .build();
        try (var consumer = client.consumer(reading)) {
            var receipts = new ArrayList<String>();
            while (receipts.size() < 3) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> receipts.add(record.valueText().orElse("")));
            }
            System.out.println("receipts: " + receipts);
        }
    }

    private static void grant(WeirlogClient client, String address) {
        var access = client.admin().access();
        access.createUser("teller", "the teller's password".toCharArray());
        access.listUsers().stream()
                .filter(user -> user.name().equals("teller"))
                .forEach(user -> System.out.println(user.name() + ": " + user.mechanisms()));
        var token = access.createToken("teller", Duration.ofDays(1), "for the counter");
        System.out.println(
                "token: " + token.listing().user() + ", " + token.listing().description());
        var rule = AccessRule.allow("teller", AccessOperation.READ, ResourceType.TOPIC, "receipts*");
        access.alterRules(List.of(), List.of(rule), false);
        access.listRules(Optional.of("teller"))
                .forEach(kept -> System.out.println("rule: " + kept.operation() + " " + kept.pattern()));
        var subject = new QuotaSubject(Optional.of(QuotaSubject.Part.named("teller")), Optional.empty());
        access.alterQuota(subject, Map.of(QuotaKey.BYTES_READ_PER_SECOND, 1e6), Set.of());
        access.listQuotas().stream()
                .filter(quota -> quota.subject().equals(subject))
                .forEach(quota -> System.out.println("quota: " + quota.limits()));
        for (var builder : List.of(
                WeirlogClient.builder().login("teller", "the teller's password".toCharArray()),
                WeirlogClient.builder().token(token.text()))) {
            try (var teller = builder.bootstrap(address).build()) {
                System.out.println("teller sees "
                        + teller.admin().describeTopic("receipts").name());
            }
        }
        access.alterQuota(subject, Map.of(), Set.of(QuotaKey.BYTES_READ_PER_SECOND));
        access.alterRules(List.of(rule), List.of(), false);
        access.deleteUser("teller");
    }
}
