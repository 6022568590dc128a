package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A newcomer follows each tutorial from its first command to its last, and sees the output that the page shows. The
/// display name of a test is the name of its page.
@Timeout(600)
@Tag("side-by-side")
class TutorialsTest {
    private static final String FIRST_SERVICE = "first-service.md";
    private static final String THREE_NODES = "three-nodes.md";
    private static final String JOBS = "jobs.md";
    private static final String UNDO = "undo.md";

    private static final String ALL_IN_SYNC = "(?s)(\\d,\\d,\\d +\\d,\\d,\\d .*){3}";
    private static final String WHICH_IS_ACTIVE = " (active|-) ";
    private static final String VERSION = "(?m) \\d+\\.\\d+\\.\\d+\\S*$";
    private static final String EPOCH_OF_MEMBER = "(?<=weirlog-java) +\\d+";
    private static final String OFFSET_OF_LETTER = "(?<=mail\\.dead-0@)\\d";

    @TempDir
    private Path folder;

    @Test
    void everyPageHasATest() {
        var pages = Repository.files(List.of("docs/tutorials"), "md").stream()
                .map(page -> Tutorial.PAGES.relativize(page).toString());
        var tested = Stream.of(getClass().getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(DisplayName.class))
                .map(method -> method.getAnnotation(DisplayName.class).value());
        assertEquals(pages.sorted().toList(), tested.sorted().toList());
    }

    @Test
    @Tag("long")
    @DisplayName(FIRST_SERVICE)
    void firstService() throws Exception {
        try (var page = new Tutorial(FIRST_SERVICE, folder)) {
            var node = page.startNode();
            page.type("topic create");
            page.save("tutorial/Shop.java");
            page.type("Shop.java");
            page.save("tutorial/Shipping.java");
            var first = page.startService("Shipping.java", 3);
            page.repeat("group describe", "(?s)(?=.*orders-0 +2 )(?=.*orders-1 +1 )", EPOCH_OF_MEMBER);
            first.stop();
            page.type("Shop.java");
            page.type("group describe");
            var second = page.startService("Shipping.java", 2);
            page.typeInAnyOrder("consume shipments");
            second.stop();
            var _ = node.stop();
            page.type("rm -r");
            page.assertFinished();
        }
    }

    @Test
    @Tag("long")
    @DisplayName(THREE_NODES)
    void threeNodes() throws Exception {
        try (var page = new Tutorial(THREE_NODES, folder)) {
            page.type("cluster.yaml");
            page.type("./weirlog server");
            page.repeat("grep", "(?s)(ready .*){3}");
            page.repeat("cluster info", "(?s)(in service.*){3}", WHICH_IS_ACTIVE, VERSION);
            page.type("topic create");
            page.type("produce");
            page.repeat("topic describe", ALL_IN_SYNC);
            page.type("kill -9");
            page.repeat("topic describe", "(?s)(\\d,\\d,\\d +\\d,\\d .*){3}");
            page.repeat("cluster health", 1, "broker 3");
            page.type("produce");
            page.typeInAnyOrder("consume");
            page.type("start_node 3");
            page.repeat("topic describe", ALL_IN_SYNC);
            page.type("elect-leaders");
            page.repeat("cluster health", "healthy");
            page.type("rm -r");
            page.assertFinished();
        }
    }

    @Test
    @Tag("long")
    @DisplayName(JOBS)
    void jobs() throws Exception {
        try (var page = new Tutorial(JOBS, folder)) {
            var node = page.startNode();
            page.type("queue create");
            page.type("queue put");
            page.type("send-mail.sh");
            page.typeInAnyOrder("queue work");
            page.repeat("queue describe", "0 +2 +-");
            page.typeInAnyOrder("consume mail.dead");
            page.type("touch");
            page.type("queue kick");
            page.typeInAnyOrder("queue work", OFFSET_OF_LETTER);
            page.repeat("queue describe", "0 +1 +-");
            var _ = node.stop();
            page.type("rm -r");
            page.assertFinished();
        }
    }

    @Test
    @Tag("long")
    @DisplayName(UNDO)
    void undo() throws Exception {
        try (var page = new Tutorial(UNDO, folder)) {
            var node = page.startNode();
            page.type("topic create");
            page.type("consume");
            page.type("group describe");
            page.type("topic delete");
            page.typeFailing("consume");
            page.repeat("trash list", "complete");
            page.type("trash restore");
            page.type("group describe");
            page.type("consume");
            page.type("consume");
            var _ = node.stop();
            page.type("rm -r");
            page.assertFinished();
        }
    }
}
