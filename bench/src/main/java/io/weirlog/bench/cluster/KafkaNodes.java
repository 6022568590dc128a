package io.weirlog.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/// An Apache Kafka cluster of combined nodes (KRaft), with the settings that it has by default and the JVM flags of its
/// own scripts.
public final class KafkaNodes extends Nodes {
    private static final long FORMAT_SECONDS_MAX = 300;
    private static final long READY_SECONDS_MAX = 300;
    private static final long LOOK_AGAIN_MILLIS = 100;
    private static final int CLIENT = 0;
    private static final int CONTROLLER = 1;
    private static final int PEER = 2;
    private static final int PORTS_EACH = 3;
    private static final String MAIN = "kafka.Kafka";
    private static final String TRUST_STORE = "ssl.truststore.location";
    private static final String CLUSTER_ID = "d2VpcmxvZy1iZW5jaC0xMg";

    private final Map<String, String> settings;
    private final String heap;
    /// These ports are advertised at their proxies.
    private final Set<Integer> delayed = new HashSet<>();

    private int controllers;
    private Map<String, Object> login = Map.of();

    public KafkaNodes(Path folder, int nodes) throws IOException {
        this(folder, nodes, Map.of());
    }

    /// @param settings additional settings for all nodes
    public KafkaNodes(Path folder, int nodes, Map<String, String> settings) throws IOException {
        this(folder, nodes, settings, "1g");
    }

    /// @param heap the heap size in JVM notation, such as `1g`
    public KafkaNodes(Path folder, int nodes, Map<String, String> settings, String heap) throws IOException {
        super(folder, nodes, PORTS_EACH);
        this.heap = heap;
        this.settings = Map.copyOf(settings);
        this.controllers = nodes;
    }

    /// Makes only the first nodes controllers. This must precede the first start.
    public KafkaNodes withControllers(int count) {
        controllers = count;
        return this;
    }

    /// Returns the settings that encrypt every connection, with certificates like those of Weirlog's nodes.
    public static Map<String, String> tls(Path folder) throws IOException, InterruptedException {
        var _ = WeirlogNodes.tls(folder);
        return tls(folder, "127.0.0.1");
    }

    static Map<String, String> tls(Path folder, String host) throws IOException {
        return Map.ofEntries(
                Map.entry("ssl.keystore.type", "PEM"),
                Map.entry("ssl.keystore.key", Files.readString(folder.resolve(host + ".key"))),
                Map.entry("ssl.keystore.certificate.chain", Files.readString(folder.resolve(host + ".crt"))),
                Map.entry("ssl.truststore.type", "PEM"),
                Map.entry(TRUST_STORE, folder.resolve("ca.crt").toString()));
    }

    @Override
    public void secureWith(ClusterFolder cluster) throws IOException {
        for (int id = 1; id <= count(); id++) {
            ownSettings(id).putAll(cluster.kafkaNode(host(id)));
        }
        login = cluster.kafkaClient(addresses());
    }

    @Override
    public Map<String, Object> kafkaClientConfig() {
        return login.isEmpty() ? clientConfig(addresses(), Optional.ofNullable(settings.get(TRUST_STORE))) : login;
    }

    /// @param authority the file with the certificate to trust, if the brokers use TLS
    static Map<String, Object> clientConfig(String addresses, Optional<String> authority) {
        var config = new TreeMap<String, Object>(Map.of("bootstrap.servers", addresses));
        authority.ifPresent(file ->
                config.putAll(Map.of("security.protocol", "SSL", "ssl.truststore.type", "PEM", TRUST_STORE, file)));
        return config;
    }

    private String protocol() {
        return settings.containsKey(TRUST_STORE) ? "SSL" : "PLAINTEXT";
    }

    @Override
    public void startAll() throws IOException, InterruptedException {
        format();
        if (sharesJvm()) {
            launchShared(java(SHARED_HEAP), MAIN, id -> List.of(file(id).toString()), Map.of());
        } else {
            for (int id = 1; id <= count(); id++) {
                start(id);
            }
        }
        try (var admin = Admin.create(kafkaClientConfig())) {
            new Polling(READY_SECONDS_MAX, LOOK_AGAIN_MILLIS)
                    .until("all of Kafka's nodes answer", () -> nodesThatAnswer(admin) >= count());
        }
    }

    /// Makes the data directories, which comes before the first start.
    public void format() throws IOException, InterruptedException {
        var logging = logging();
        Files.writeString(
                logging,
                "<configuration><appender name=\"C\" class=\"ch.qos.logback.core.ConsoleAppender\"><encoder><pattern>%d %p %c %m%n</pattern></encoder></appender><root level=\"WARN\"><appender-ref ref=\"C\"/></root></configuration>\n");
        var formats = new ArrayList<NodeProcess>();
        for (int id = 1; id <= count(); id++) {
            var file = file(id);
            try (var writer = Files.newBufferedWriter(file)) {
                properties(id).store(writer, null);
            }
            var format = java(heap);
            format.add("-XX:TieredStopAtLevel=1");
            format.addAll(List.of("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file.toString()));
            formats.add(NodeProcess.start(format, Map.of(), folder().resolve("format-" + id + ".out")));
        }
        for (var format : formats) {
            format.awaitEnd(FORMAT_SECONDS_MAX);
        }
    }

    private static int nodesThatAnswer(Admin admin) throws InterruptedException {
        try {
            return admin.describeCluster().nodes().get(5, TimeUnit.SECONDS).size();
        } catch (ExecutionException | TimeoutException e) {
            return 0;
        }
    }

    @Override
    public void launch(int id) throws IOException {
        var command = java(heap);
        command.addAll(List.of(MAIN, file(id).toString()));
        launch(id, command, Map.of());
    }

    private Path file(int id) {
        return folder().resolve("node-" + id + ".properties");
    }

    private Path logging() {
        return folder().resolve("logback.xml");
    }

    /// Returns the command of a JVM up to its main class.
    private List<String> java(String heapSize) {
        return new ArrayList<>(List.of(
                NodeProcess.JAVA,
                "-Xmx" + heapSize,
                "-Xms" + heapSize,
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-Djava.awt.headless=true",
                NodeProcess.LOCAL_JMX,
                "-Dlogback.configurationFile=" + logging(),
                "-cp",
                System.getProperty("java.class.path")));
    }

    private Properties properties(int id) {
        var voters = IntStream.rangeClosed(1, controllers)
                .mapToObj(node -> node + "@" + host(node) + ":" + port(node, CONTROLLER))
                .collect(Collectors.joining(","));
        var listeners = protocol() + "://" + host(id) + ":" + port(id, CLIENT);
        var advertised = protocol() + "://" + address(id);
        // Replication gets a listener of its own, so that a proxy sees either clients or peers.
        if (!delayed.isEmpty()) {
            listeners += ",PEER://" + host(id) + ":" + port(id, PEER);
            advertised += ",PEER://" + advertised(id, port(id, PEER));
        }
        if (id <= controllers) {
            listeners += ",CONTROLLER://" + host(id) + ":" + port(id, CONTROLLER);
        }
        var properties = new Properties();
        settings.forEach(properties::setProperty);
        properties.setProperty("process.roles", id <= controllers ? "broker,controller" : "broker");
        properties.setProperty("node.id", Integer.toString(id));
        properties.setProperty("controller.quorum.voters", voters);
        properties.setProperty("listeners", listeners);
        properties.setProperty("advertised.listeners", advertised);
        properties.setProperty("controller.listener.names", "CONTROLLER");
        properties.setProperty("inter.broker.listener.name", delayed.isEmpty() ? protocol() : "PEER");
        properties.setProperty(
                "listener.security.protocol.map", "CONTROLLER:%1$s,PEER:%1$s,%1$s:%1$s".formatted(protocol()));
        properties.setProperty("log.dirs", directories(id));
        ownSettings(id).forEach(properties::setProperty);
        return properties;
    }

    private String advertised(int id, int port) {
        return (delayed.contains(port) ? DelayProxy.HOST : host(id)) + ":" + port;
    }

    @Override
    public String address(int id) {
        return advertised(id, port(id, CLIENT));
    }

    @Override
    public List<DelayProxy> delayClients(int id, Duration roundTrip) throws IOException {
        delayed.add(port(id, CLIENT));
        return List.of(proxy(port(id, CLIENT), roundTrip));
    }

    @Override
    public void delayPeers(int id, Duration roundTrip) throws IOException {
        delayed.add(port(id, PEER));
        proxy(port(id, PEER), roundTrip);
    }
}
