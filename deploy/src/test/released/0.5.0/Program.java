import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.RestoreReport;
import io.weirlog.client.StartAt;
import io.weirlog.client.TrashRestore;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// A program of the users of version 0.5.0: it uses what that version added, and prints the results. It is compiled
/// against the released client and must never change.
public final class Program {
    private static final String VISITS = "visits";
    private static final String COPY = "visits-copy";
    private static final String VALUES = "visits-value";
    private static final String GROUP = "visitors";
    private static final PartitionRef FIRST = new PartitionRef(VISITS, 0);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Program() {}

    public static void main(String[] arguments) {
        try (var client = WeirlogClient.builder()
                .bootstrap(arguments[0])
                .token(System.getenv("WEIRLOG_TOKEN"))
                .build()) {
            write(client);
            deleteRecords(client);
            deleteTopic(client);
            register(client);
        }
    }

    private static void write(WeirlogClient client) {
        client.admin().createTopic(new NewTopic(VISITS, 1, 1, Map.of("retention.ms", "30d")));
        var options = ProducerOptions.builder().stickyTime(Duration.ofSeconds(1));
        try (var producer = client.producer(options.build())) {
            for (var visitor : List.of("ann", "bob", "cat", "dan", "eve")) {
                producer.send(VISITS, visitor).join();
            }
        }
        var estimate = client.admin()
                .estimateDeletion(VISITS, Map.of("retention.ms", "1"), Set.of())
                .orElseThrow();
        System.out.println("would delete: at most " + estimate.recordsMax() + " of " + estimate.totalRecords());
        try (var member = client.groupConsumer(member().build())) {
            System.out.println("read: " + member.poll(TIMEOUT).iterator().next().valueText());
            member.commit(Map.of(FIRST, GroupPosition.of(2)));
        }
    }

    private static GroupOptions.Builder member() {
        return GroupOptions.builder(GROUP).topic(VISITS).manualCommits().repeatUnfinished(false);
    }

    private static void deleteRecords(WeirlogClient client) {
        client.admin().deleteRecords(Map.of(FIRST, 3L));
        list(client);
        var restore = TrashRestore.of(VISITS).as(COPY).withConfigs(Map.of("retention.ms", "-1"));
        print("planned", client.trash().plan(restore, TIMEOUT));
        print("restored", client.trash().restore(restore, TIMEOUT, progress -> {}));
        var copy = new PartitionRef(COPY, 0);
        var position = client.groups().committed(GROUP).get(copy);
        System.out.println("position in the copy: " + position.nextOffset());
        var erased = client.admin().eraseRecords(Map.of(copy, 1L)).get(copy);
        System.out.println("erased records: " + erased.getClass().getSimpleName());
        client.admin().eraseTopic(COPY);

        try (var member = client.groupConsumer(member().resetNowhere().build())) {
            member.poll(TIMEOUT);
        } catch (WeirlogException refusal) {
            System.out.println("refused: " + refusal.reason());
        }
        try (var member =
                client.groupConsumer(member().resetTo(StartAt.earliest()).build())) {
            System.out.println("read: " + member.poll(TIMEOUT).iterator().next().valueText());
        }
    }

    private static void deleteTopic(WeirlogClient client) {
        var trash = client.trash();
        client.admin().deleteTopic(VISITS);
        list(client);
        print("restored", trash.restore(TrashRestore.of(VISITS).withoutOffsets(), TIMEOUT, progress -> {}));
        client.admin().deleteTopic(VISITS);
        System.out.println(
                "would erase: " + trash.planEmptying(Optional.of(VISITS)).getEntriesCount());
        System.out.println("erased: " + trash.empty(VISITS).getEntriesCount());
    }

    private static void list(WeirlogClient client) {
        for (var entry : client.trash().list(VISITS).getEntriesList()) {
            System.out.println(
                    "in the trash: " + entry.getKind() + " " + entry.getRecords() + " " + entry.getComplete());
        }
    }

    private static void print(String what, RestoreReport report) {
        System.out.println(what + ": " + report.topics().get(0).getName() + " " + report.problems());
    }

    private static void register(WeirlogClient client) {
        var schemas = client.schemas();
        var visit = SchemaDefinition.newBuilder()
                .setText("{\"type\": \"record\", \"name\": \"Visit\", \"fields\": []}")
                .setMetadata(SchemaMetadata.newBuilder().putProperties("team", "web"));
        int id = schemas.register(VALUES, visit.build()).getId();
        System.out.println(
                "metadata: " + schemas.get(id).getSchema().getMetadata().getPropertiesMap());
        schemas.setNormalize(VALUES, Optional.of(true));
        System.out.println(
                "normalize: " + schemas.settings(VALUES).getEffective().getNormalize());
        schemas.setNormalize(VALUES, Optional.empty());
        schemas.delete(VALUES, OptionalInt.empty(), false);
        schemas.delete(VALUES, OptionalInt.empty(), true);
    }
}
