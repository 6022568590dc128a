import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;

/// A program of the users of version 0.3.0: it uses what that version added, and prints the results. It is compiled
/// against the released client and must never change.
public final class Program {
    private Program() {}

    public static void main(String[] arguments) throws Exception {
        try (var client = WeirlogClient.builder()
                .bootstrap(arguments[0])
                .token(System.getenv("WEIRLOG_TOKEN"))
                .build()) {
            work(client);
            grant(client, arguments[0]);
            configure(client);
        }
    }

    private static void work(WeirlogClient client) throws InterruptedException {
        client.admin().createTopic(NewTopic.named("images").withPartitions(1));
        var queues = client.queues();
        queues.create(
                "images",
                Map.of(),
                QueueSettings.builder().maxAttempts(3).deadTopic("").build());
        System.out.println("attempts: " + queues.describe("images").settings().maxAttempts());
        queues.put(List.of(ProducerRecord.of("images", "cat.png")));
        var taken = queues.take("images", 1, Duration.ofSeconds(30)).get(0);
        System.out.println("taken: " + taken.text());
        queues.settle(taken, JobResult.done());

        queues.put(List.of(ProducerRecord.of("images", "dog.png")), Duration.ofMillis(100));
        var attempts = new CountDownLatch(2);
        var worker = client.worker("images", job -> {
            System.out.println("job: " + job.text() + " in attempt " + job.attempt());
            attempts.countDown();
            return job.attempt() == 1 ? JobResult.retry("busy", Duration.ofMillis(10)) : JobResult.done();
        });
        try (worker) {
            attempts.await();
        }
        queues.delete("images");
        client.admin().deleteTopic("images");
    }

    private static void grant(WeirlogClient client, String address) {
        var access = client.admin().access();
        var password = "the editor's password";
        access.createUser("editor", password.toCharArray());
        access.roles().create("editors");
        access.roles().grant("editors", "editor", false);
        var rule = AccessRule.allowRole("editors", AccessOperation.READ, ResourceType.TOPIC, "images*");
        access.alterRules(List.of(), List.of(rule), false);
        access.listRoleRules("editors")
                .forEach(kept -> System.out.println("rule: " + kept.role() + " " + kept.pattern()));
        try (var editor = WeirlogClient.builder()
                .bootstrap(address)
                .login("editor", password.toCharArray())
                .build()) {
            var self = editor.admin().access().self();
            System.out.println(self.whoAmI());
            var token = self.createToken(Duration.ofDays(1), "for the laptop");
            self.listTokens().forEach(own -> System.out.println("own token: " + own.description()));
            self.revokeToken(token.listing().id());
        }
        access.roles().delete("editors", false);
        access.deleteUser("editor");
    }

    private static void configure(WeirlogClient client) {
        var key = "reassignment.bytes.per.second";
        client.settings().set(Map.of(key, "200MiB"));
        System.out.println("setting: "
                + client.settings()
                        .describe()
                        .setting(key)
                        .orElseThrow()
                        .value()
                        .orElseThrow());
        client.settings().unset(List.of(key));

        var access = client.admin().access();
        var subject = new CapacitySubject.Topics("images");
        access.alterCapacityQuota(subject, Map.of(CapacityKey.PARTITIONS, 20L), Set.of(), Optional.empty());
        access.listCapacityQuotas().stream()
                .filter(quota -> quota.subject().equals(subject))
                .forEach(quota -> System.out.println("quota: " + quota.limits()));
        access.alterCapacityQuota(subject, Map.of(), Set.of(CapacityKey.PARTITIONS), Optional.empty());
        System.out.println("disks: " + client.disks().list().size());
    }
}
