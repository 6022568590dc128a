package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// kcat, KafkaJS, Kafka's console tools and a worker of Kafka Connect each write numbers to a topic, and read
/// them in a group. Meanwhile nodes are killed (-9) in turn, until each of their partitions has lost its leader
/// and each of their groups its coordinator. All producers are idempotent and retry without limit, so each
/// number has to be stored once.
@Tag("side-by-side")
@Needs({Tool.KCAT, Tool.KAFKA_JS, Tool.KAFKA_JARS})
@Tag("long")
class ProgramFaultsTest {
    private static final String WORKERS = "workers";
    private static final String KAFKA_JS = "kafkajs";

    @TempDir
    private Path folder;

    @Test
    void nothingIsLostOrDoubled() throws Exception {
        try (var nodes = KafkaNodes.start(folder)) {
            var connect = new ConnectWorker(nodes, folder, WORKERS, ConnectWorker.EXACTLY_ONCE);
            // The worker starts alone: beside six other programs that start, it gets too little processor time.
            try (var worker = connect.start();
                    var ofConnect = RoundTrip.ofWorker(nodes, folder, "connect", "connect-sink", worker);
                    var ofConsole = console(nodes);
                    var ofKcat = kcat(nodes);
                    var ofKafkaJs = kafkaJs(nodes)) {
                connect.configureExactSource(worker, ofConnect.input, ofConnect.topic);
                connect.configureSink(worker, ofConnect.topic, ofConnect.output);
                var trips = List.of(ofConnect, ofConsole, ofKcat, ofKafkaJs);
                killInTurn(nodes, trips);
                for (var trip : trips) {
                    trip.awaitProgress();
                    System.out.println(trip.finish());
                    trip.close();
                }
            }
        }
    }

    private RoundTrip kcat(KafkaNodes nodes) throws InterruptedException {
        // Without -E it ends once each broker has been down, also if they were not down together.
        var kcat = "kcat -E -b " + nodes.bootstrap();
        var writing = " -P -t kcat -X enable.idempotence=true -X sticky.partitioning.linger.ms=0";
        var reading = " -u -X auto.offset.reset=earliest -X auto.commit.interval.ms=500 -G kcat kcat";
        return RoundTrip.ofCommands(
                nodes,
                folder,
                "kcat",
                redirected -> Programs.command(redirected, kcat + writing),
                redirected -> Programs.command(redirected, kcat + reading));
    }

    private RoundTrip kafkaJs(KafkaNodes nodes) throws InterruptedException {
        var program = "node kafkajs-lines.js " + nodes.bootstrap() + " " + KAFKA_JS;
        return RoundTrip.ofCommands(
                nodes,
                folder,
                KAFKA_JS,
                redirected -> Programs.command(redirected, program + " write " + RoundTrip.PARTITIONS),
                redirected -> Programs.command(redirected, program + " read"));
    }

    private RoundTrip console(KafkaNodes nodes) throws InterruptedException {
        var both = "--bootstrap-server " + nodes.bootstrap() + " --topic console";
        // By default it gives up after three retries, and holds records back for a second.
        var writing = both + " --command-property enable.idempotence=true --command-property retries=2147483647"
                + " --command-property linger.ms=5"
                + " --command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner";
        var reading = both + " --group console --from-beginning --command-property auto.commit.interval.ms=500";
        return RoundTrip.ofCommands(
                nodes,
                folder,
                "console",
                redirected -> tool(redirected, "ConsoleProducer", writing),
                redirected -> tool(redirected, "consumer.ConsoleConsumer", reading));
    }

    private static Run tool(List<String> redirected, String main, String words) {
        return Programs.javaOn(redirected, Programs.CONSOLE, "org.apache.kafka.tools." + main, words.split(" "));
    }

    /// The last victim stays away.
    private static void killInTurn(KafkaNodes nodes, List<RoundTrip> trips) throws Exception {
        awaitProgress(trips);
        var topics = nodes.admin.listTopics(new ListTopicsOptions().listInternal(true));
        var spared = roles(nodes, trips);
        while (!spared.isEmpty()) {
            nodes.awaitInSync(topics.names().get());
            var byNode = new TreeMap<Integer, List<String>>();
            for (var role : spared.entrySet()) {
                byNode.computeIfAbsent(role.getValue().call(), _ -> new ArrayList<>())
                        .add(role.getKey());
            }
            // KafkaJS comes back from the death of its coordinator as a new member, and the next coordinator waits
            // a session (10 s) for the former one. That node goes last, so that the test waits only once.
            if (byNode.size() > 1) {
                byNode.remove(coordinator(nodes, KAFKA_JS));
            }
            var victim = byNode.sequencedEntrySet().getFirst();
            System.out.println("killing node " + victim.getKey() + " with " + victim.getValue());
            kill(nodes, victim.getKey(), trips);
            victim.getValue().forEach(spared::remove);
            if (!spared.isEmpty()) {
                awaitProgress(trips);
                nodes.processes.start(victim.getKey());
            }
        }
    }

    private static void awaitProgress(List<RoundTrip> trips) throws Exception {
        for (var trip : trips) {
            trip.awaitProgress();
        }
    }

    /// The roles that the programs depend on, each with the question which node has it now.
    private static Map<String, Callable<Integer>> roles(KafkaNodes nodes, List<RoundTrip> trips) {
        var roles = new LinkedHashMap<String, Callable<Integer>>();
        for (var trip : trips) {
            for (var number = 0; number < RoundTrip.PARTITIONS; number++) {
                var partition = number;
                roles.put(trip.topic + "-" + partition, () -> nodes.leader(trip.topic, partition));
            }
            roles.put("group " + trip.group, () -> coordinator(nodes, trip.group));
        }
        roles.put("group " + WORKERS, () -> coordinator(nodes, WORKERS));
        var source = WORKERS + "-source-0";
        roles.put("transactions of " + source, () -> {
            var described = nodes.admin.describeTransactions(List.of(source));
            return described.description(source).get().coordinatorId();
        });
        return roles;
    }

    private static int coordinator(KafkaNodes nodes, String group) throws Exception {
        var described = nodes.admin.describeClassicGroups(List.of(group)).all().get();
        return described.values().iterator().next().coordinator().id();
    }

    private static void kill(KafkaNodes nodes, int victim, List<RoundTrip> trips) throws Exception {
        var committed = new HashMap<RoundTrip, Long>();
        for (var trip : trips) {
            committed.put(trip, trip.committed());
        }
        new NodeKills(nodes, trips.getFirst()::written).kill(victim);
        for (var before : committed.entrySet()) {
            var trip = before.getKey();
            assertTrue(trip.committed() >= before.getValue(), "commits of " + trip.group + " are lost");
        }
    }
}
