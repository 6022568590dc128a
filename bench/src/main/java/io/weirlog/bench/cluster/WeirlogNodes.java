package io.weirlog.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A Weirlog cluster: each node a `weirlog server`, started by the launcher as a user starts it.
public final class WeirlogNodes extends Nodes {
    /// The first start after a build includes the training for fast starts.
    private static final long READY_SECONDS_MAX = 300;

    private static final int PORTS_EACH = 5;
    private static final String JAVA_OPTIONS = "WEIRLOG_JAVA_OPTS";
    private static final String CLIENT_HOST = "client.advertised.host";
    /// This JVM option selects another checkout's `deploy/target/weirlog` as the program to run.
    private static final Pattern OTHER_BUILD = Pattern.compile("-Dweirlog\\.build=(\\S+)");

    private final List<String> roles;
    private final Map<String, String> settings;
    private final Extras extras;
    private Optional<ClusterFolder> secured = Optional.empty();

    /// Optional node settings.
    ///
    /// @param kafkaPort whether Kafka's clients are served, too
    /// @param javaOptions additional JVM options, separated by spaces
    public record Extras(boolean kafkaPort, String javaOptions) {
        public static final Extras NONE = new Extras(false, "");
    }

    /// @param roles each node's roles, starting with node 1: `controller`, `broker` or `controller,broker`
    /// @param settings additional settings for all nodes
    public WeirlogNodes(Path folder, List<String> roles, Map<String, String> settings) throws IOException {
        this(folder, roles, settings, Extras.NONE);
    }

    public WeirlogNodes(Path folder, List<String> roles, Map<String, String> settings, Extras extras)
            throws IOException {
        super(folder, roles.size(), PORTS_EACH);
        this.extras = extras;
        this.roles = List.copyOf(roles);
        this.settings = Map.copyOf(settings);
    }

    /// Starts `count` nodes, each a controller and a broker, and waits until they are ready.
    public static WeirlogNodes started(Path folder, int count, Map<String, String> settings, Extras extras)
            throws IOException, InterruptedException {
        var nodes = new WeirlogNodes(folder, Collections.nCopies(count, "controller,broker"), settings, extras);
        nodes.startAll();
        return nodes;
    }

    /// Makes an authority and a certificate for all nodes, as a user would, and returns the settings that name them.
    /// The authority is the file `ca.crt`.
    public static Map<String, String> tls(Path folder) throws IOException, InterruptedException {
        var arguments = List.of("tls", "init", folder.toString(), "--node", "127.0.0.1");
        command(arguments, folder.resolveSibling("tls.out")).awaitEnd(READY_SECONDS_MAX);
        return Map.of(
                "tls.mode", "on",
                "tls.certificate", folder.resolve("127.0.0.1.crt").toString(),
                "tls.key", folder.resolve("127.0.0.1.key").toString(),
                "tls.ca", folder.resolve("ca.crt").toString());
    }

    /// Starts a `weirlog` command of this run's build.
    static NodeProcess command(List<String> arguments, Path output) throws IOException {
        return command(arguments, "", output);
    }

    /// @param javaOptions may name another build
    public static NodeProcess command(List<String> arguments, String javaOptions, Path output) throws IOException {
        var command = new ArrayList<>(arguments);
        command.addFirst(launcher(javaOptions).toString());
        return NodeProcess.start(command, home(javaOptions), output);
    }

    /// Starts a `weirlog` command of this run's build, with these options for its JVM.
    public static NodeProcess tool(List<String> arguments, String javaOptions, Path output) throws IOException {
        var command = new ArrayList<>(arguments);
        command.addFirst(launcher().toString());
        var environment = new TreeMap<>(home(""));
        environment.put(JAVA_OPTIONS, javaOptions);
        return NodeProcess.start(command, environment, output);
    }

    public static Path launcher() {
        return Path.of(System.getProperty("weirlog.launcher", "weirlog"));
    }

    /// Returns the launcher of the checkout whose build the options name, or else this run's.
    private static Path launcher(String javaOptions) {
        var own = Path.of(build(javaOptions), "../../../weirlog").normalize();
        return Files.isRegularFile(own) ? own : launcher();
    }

    private static String build(String javaOptions) {
        var other = OTHER_BUILD.matcher(javaOptions).results().map(option -> option.group(1));
        return other.reduce(launcher().resolveSibling("deploy/target/weirlog").toString(), (_, last) -> last);
    }

    /// Makes the launcher use this run's build or the one that the options name, even if it looks outdated. Training
    /// runs first, because in the background it would disturb the measurement.
    private static Map<String, String> home(String javaOptions) {
        return Map.of(
                "WEIRLOG_HOME",
                build(javaOptions),
                "WEIRLOG_TRAIN",
                System.getenv().getOrDefault("WEIRLOG_TRAIN", "first"));
    }

    /// Each node has the settings of its bundle, except for its ports. Nodes on one host share a bundle.
    @Override
    public void secureWith(ClusterFolder cluster) throws IOException {
        for (int id = 1; id <= count(); id++) {
            var bundle = cluster.weirlogNode(host(id));
            bundle.keySet().removeAll(List.of("controller.quorum", "kafka.port", "node.id"));
            ownSettings(id).putAll(bundle);
            configure(id, "http.port", Integer.toString(port(id, 4)));
        }
        secured = Optional.of(cluster);
    }

    @Override
    public void startAll() throws IOException, InterruptedException {
        if (sharesJvm()) {
            startShared();
            return;
        }
        for (int id = 1; id <= roles.size(); id++) {
            launch(id);
        }
        for (int id = 1; id <= roles.size(); id++) {
            awaitReady(id);
        }
    }

    /// The JVM has the options that the launcher gives a node, but no cache for fast starts.
    private void startShared() throws IOException, InterruptedException {
        var environment =
                environment("-Xmx" + SHARED_HEAP + " " + System.getenv().getOrDefault(JAVA_OPTIONS, ""));
        environment.remove("WEIRLOG_TRAIN");
        var script = ". \"$0\"; weirlog_jvm_options server; java=$1; shift;"
                + " exec \"$java\" $common_options $options $WEIRLOG_JAVA_OPTS \"$@\"";
        var options = launcher(extras.javaOptions())
                .resolveSibling(".mvn/jvm-options.sh")
                .toString();
        var classPath = environment.get("WEIRLOG_HOME") + "/lib/*:" + SharedJvm.copyTo(folder().resolve("classes"));
        var java = List.of("sh", "-c", script, options, NodeProcess.JAVA, "-cp", classPath);
        launchShared(java, "io.weirlog.cli.Main", this::arguments, environment);
        process(1).awaitLines("ready ", count(), READY_SECONDS_MAX);
    }

    @Override
    public void start(int id) throws IOException, InterruptedException {
        launch(id);
        awaitReady(id);
    }

    @Override
    public void launch(int id) throws IOException {
        var command = new ArrayList<>(arguments(id));
        command.addFirst(launcher(extras.javaOptions()).toString());
        launch(id, command, environment(System.getenv().getOrDefault(JAVA_OPTIONS, "-Xmx1g")));
    }

    private Map<String, String> environment(String javaOptions) {
        var environment = new TreeMap<>(home(extras.javaOptions()));
        environment.put(JAVA_OPTIONS, String.join(" ", javaOptions, NodeProcess.LOCAL_JMX, extras.javaOptions()));
        return environment;
    }

    private List<String> arguments(int id) {
        var all = new TreeMap<>(settings);
        all.put("node.id", Integer.toString(id));
        all.put("roles", roles.get(id - 1));
        all.put("cluster.id", "bench");
        all.put("data.dir", folder().resolve("node-" + id).toString());
        if (!directories(id).equals(all.get("data.dir"))) {
            all.put("data.dirs", directories(id));
        }
        all.put("client.host", host(id));
        all.putIfAbsent("auth.mode", "off");
        all.put("client.port", Integer.toString(port(id, 0)));
        all.put("internal.port", Integer.toString(port(id, 1)));
        all.put("raft.port", Integer.toString(port(id, 2)));
        all.put("http.port", "off");
        if (extras.kafkaPort()) {
            all.put("kafka.port", Integer.toString(port(id, 3)));
        }
        all.put("controller.quorum", quorum());
        all.putAll(ownSettings(id));
        // A deleted topic must free its memory and its disk for the next round, as it does at Kafka.
        all.putIfAbsent("trash.keep.ms", "0");
        var arguments = new ArrayList<>(List.of("server"));
        all.forEach((key, value) -> arguments.addAll(List.of("-c", key + "=" + value)));
        return arguments;
    }

    private String quorum() {
        return IntStream.rangeClosed(1, roles.size())
                .filter(id -> roles.get(id - 1).contains("controller"))
                .mapToObj(id -> id + "@" + host(id) + ":" + port(id, 2) + ":" + port(id, 1))
                .collect(Collectors.joining(","));
    }

    private void awaitReady(int id) throws IOException, InterruptedException {
        process(id).awaitLine("ready ", READY_SECONDS_MAX);
    }

    @Override
    public String address(int id) {
        return clientHost(id) + ":" + port(id, 0);
    }

    private String clientHost(int id) {
        return ownSettings(id).getOrDefault(CLIENT_HOST, host(id));
    }

    @Override
    public List<DelayProxy> delayClients(int id, Duration roundTrip) throws IOException {
        configure(id, CLIENT_HOST, DelayProxy.HOST);
        ownSettings(id).putIfAbsent("internal.advertised.host", "127.0.0.1");
        return List.of(proxy(port(id, 0), roundTrip), proxy(port(id, 3), roundTrip));
    }

    @Override
    public void delayPeers(int id, Duration roundTrip) throws IOException {
        configure(id, "internal.advertised.host", DelayProxy.HOST);
        proxy(port(id, 1), roundTrip);
    }

    /// Returns the comma-separated addresses of the Kafka ports.
    public String kafkaAddresses() {
        return IntStream.rangeClosed(1, roles.size())
                .mapToObj(id -> clientHost(id) + ":" + port(id, 3))
                .collect(Collectors.joining(","));
    }

    @Override
    public Map<String, Object> kafkaClientConfig() {
        try {
            return secured.isPresent()
                    ? secured.get().kafkaClient(kafkaAddresses())
                    : KafkaNodes.clientConfig(kafkaAddresses(), authority().map(Path::toString));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the token that clients must send, if the nodes ask for logins.
    public Optional<String> token() {
        try {
            return secured.isPresent() ? Optional.of(secured.get().token()) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the certificate that clients must trust, if the nodes use TLS.
    public Optional<Path> authority() {
        return secured.map(ClusterFolder::authority)
                .or(() -> Optional.ofNullable(settings.get("tls.ca")).map(Path::of));
    }

    /// Sends SIGTERM, and waits for the node to exit.
    public void terminate(int id) throws InterruptedException {
        process(id).terminate();
    }
}
