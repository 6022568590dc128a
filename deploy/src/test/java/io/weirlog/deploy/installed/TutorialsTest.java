package io.weirlog.deploy.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A newcomer who has only the tarball follows each tutorial from its first command to its last, and sees the output
/// that the page shows. The display name of a test is the name of its page.
@Tag("long")
@Timeout(600)
@Needs(Tool.SYSTEMD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TutorialsTest {
    private static final String FIRST_SERVICE = "first-service.md";
    private static final String THREE_NODES = "three-nodes.md";
    private static final String JOBS = "jobs.md";
    private static final String UNDO = "undo.md";

    private static final int NODES = 3;
    private static final int READERS_MACHINE = NODES + 1;
    /// A command ends before the second compiler pays off.
    private static final String JAVA_OPTIONS = "WEIRLOG_JAVA_OPTS=-XX:TieredStopAtLevel=1";

    private static final String ALL_IN_SYNC = "(?s)(\\d,\\d,\\d +\\d,\\d,\\d .*){3}";
    private static final String CLUSTER_ID = "cluster-\\p{XDigit}{12}";
    private static final String WHICH_IS_ACTIVE = " (active|-) ";
    private static final String VERSION = "(?m) \\d+\\.\\d+\\.\\d+\\S*$";
    private static final String COORDINATOR = "(?<=coordinator: broker )\\d";
    private static final String EPOCH_OF_MEMBER = "(?<=weirlog-java) +\\d+";
    private static final String OFFSET_OF_LETTER = "(?<=mail\\.dead-0@)\\d";
    private static final String REPLICAS_OF_PLAN = "(?<=planned {1,20}1) +[13]";

    /// What a page's first step lets the reader choose.
    enum Broker {
        DEV,
        INSTALLED_CLUSTER
    }

    @AutoClose
    private InstalledCluster cluster;

    private String unpacked = "";

    @BeforeAll
    void unpack(@TempDir Path folder) throws Exception {
        cluster = new InstalledCluster(folder, READERS_MACHINE);
        var hosts = cluster.hosts();
        // The pages name the tarball for x86-64.
        unpacked = hosts.release().replaceAll("-linux-.*", "-linux-x86_64");
        Files.createSymbolicLink(hosts.desk().resolve(unpacked), hosts.unpacked());
    }

    /// The first test that needs the cluster installs it. The reader has a JDK, and none of the administrator's
    /// variables.
    private Tutorial atTheDesk(String name, Broker broker) throws IOException, InterruptedException {
        if (broker == Broker.INSTALLED_CLUSTER && Files.notExists(cluster.file("admin.env"))) {
            cluster.install(NODES);
        }
        var path = "PATH='" + System.getProperty("java.home") + "/bin':/usr/bin:/bin";
        var page = new Tutorial(
                name, program -> cluster.hosts().start(String.join(" ", "exec env -i", path, JAVA_OPTIONS, program)));
        page.typeInEachTerminal("export PATH");
        return page;
    }

    private static Tutorial.Service choose(Tutorial page, Broker broker) throws IOException, InterruptedException {
        if (broker == Broker.DEV) {
            var node = page.startNode();
            page.skip("admin.env");
            return node;
        }
        page.skip("weirlog dev");
        page.typeInEachTerminal("admin.env");
        return () -> {};
    }

    private static void cleanUp(Tutorial page, Tutorial.Service node) throws IOException, InterruptedException {
        page.type("--erase");
        node.stop();
        page.type("rm -r");
        page.assertFinished();
    }

    @Test
    void everyPageHasATest() {
        var pages = Repository.files(List.of("docs/tutorials"), "md").stream()
                .map(page -> Tutorial.PAGES.relativize(page).toString());
        var tested = Stream.of(getClass().getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(DisplayName.class))
                .map(method -> method.getAnnotation(DisplayName.class).value());
        assertEquals(pages.sorted().toList(), tested.sorted().toList());
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName(FIRST_SERVICE)
    void firstService(Broker broker) throws Exception {
        try (var page = atTheDesk(FIRST_SERVICE, broker)) {
            var node = choose(page, broker);
            page.type("topic create");
            page.save("tutorial/Cluster.java");
            page.save("tutorial/Shop.java");
            page.type("Shop.java");
            page.save("tutorial/Shipping.java");
            var first = page.startService("Shipping.java", 3);
            page.repeat("group describe", "(?s)(?=.*orders-0 +2 )(?=.*orders-1 +1 )", COORDINATOR, EPOCH_OF_MEMBER);
            first.stop();
            page.type("Shop.java");
            page.type("--compression zstd");
            page.type("group describe", COORDINATOR);
            var second = page.startService("Shipping.java", 2);
            page.typeInAnyOrder("consume demo-shipments");
            second.stop();
            cleanUp(page, node);
        }
    }

    /// The reader has neither root nor Java.
    @Test
    @DisplayName(THREE_NODES)
    void threeNodes() throws Exception {
        var hosts = cluster.hosts();
        hosts.powerOn(READERS_MACHINE, List.of(), List.of(hosts.unpacked() + ":/home/ann/" + unpacked + ":ro"));
        // Leaders must move only when the page says so, also on a busy machine.
        var variables = "WEIRLOG_BROKER_SESSION_TIMEOUT_MS=10000 WEIRLOG_AUTO_LEADER_REBALANCE_ENABLE=false";
        try (var page = new Tutorial(
                THREE_NODES,
                program -> hosts.startOn(READERS_MACHINE, String.join(" ", variables, JAVA_OPTIONS, program)))) {
            page.type("export PATH");
            page.type("cluster init", CLUSTER_ID);
            page.type("cluster unpack", CLUSTER_ID);
            page.type("weirlog server");
            page.repeat("grep", "(?s)(ready .*){3}");
            page.repeat("cluster info", "(?s)(in service.*){3}", CLUSTER_ID, WHICH_IS_ACTIVE, VERSION);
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

    @ParameterizedTest
    @EnumSource
    @DisplayName(JOBS)
    void jobs(Broker broker) throws Exception {
        try (var page = atTheDesk(JOBS, broker)) {
            var node = choose(page, broker);
            page.type("queue create");
            page.type("queue put");
            page.type("send-mail.sh");
            page.typeInAnyOrder("queue work");
            page.repeat("queue describe", "0 +2 +-", COORDINATOR);
            page.typeInAnyOrder("consume demo-mail.dead");
            page.type("touch");
            page.type("queue kick");
            page.typeInAnyOrder("queue work", OFFSET_OF_LETTER);
            page.repeat("queue describe", "0 +1 +-", COORDINATOR);
            cleanUp(page, node);
        }
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName(UNDO)
    void undo(Broker broker) throws Exception {
        try (var page = atTheDesk(UNDO, broker)) {
            var node = choose(page, broker);
            page.type("topic create");
            page.type("consume");
            page.type("group describe", COORDINATOR);
            page.type("topic delete");
            page.typeFailing("consume");
            page.repeat("trash list", "complete");
            page.type("trash restore", REPLICAS_OF_PLAN);
            page.type("group describe", COORDINATOR);
            page.type("consume");
            page.type("consume");
            cleanUp(page, node);
        }
    }
}
