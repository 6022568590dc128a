package io.weirlog.bench.cluster;

import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The folder that `weirlog cluster init` writes. Kafka's nodes take their certificates from it too, and accept the
/// administrator's token as a password.
public record ClusterFolder(Path path) {
    public static final String USER = "admin";

    private static final long INIT_SECONDS_MAX = 300;
    private static final Pattern ENTRY = Pattern.compile("\"([a-z.]+)\": \"([^\"]*)\"");
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    /// Runs the command for these hosts, and lets the first three be the controllers.
    public static ClusterFolder init(Path path, Network network, int hosts) throws IOException, InterruptedException {
        var machines = IntStream.rangeClosed(1, hosts).mapToObj(id -> network.address(id) + "=" + Network.rack(id));
        return init(path, machines.toList(), "");
    }

    /// @param javaOptions may name another build, whose command then writes the bundles
    public static ClusterFolder init(Path path, List<String> machines, String javaOptions)
            throws IOException, InterruptedException {
        var arguments = new ArrayList<>(List.of("cluster", "init", "--kafka", "--out", path.toString()));
        arguments.addAll(machines);
        WeirlogNodes.command(arguments, javaOptions, path.resolveSibling("init.out"))
                .awaitEnd(INIT_SECONDS_MAX);
        return new ClusterFolder(path);
    }

    public Path authority() {
        return path.resolve("ca.crt");
    }

    public String token() throws IOException {
        return Files.readString(path.resolve("admin-token")).strip();
    }

    /// Returns the settings of a host's bundle, and unpacks the files that they name.
    Map<String, String> weirlogNode(String host) throws IOException {
        var parts = Files.readString(path.resolve(host + ".bundle")).split("\"settings\"|\"files\"", -1);
        var settings = new TreeMap<String, String>();
        ENTRY.matcher(parts[1]).results().forEach(entry -> settings.put(entry.group(1), entry.group(2)));
        for (var entry : ENTRY.matcher(parts[2]).results().toList()) {
            var file = path.resolve(host + "-" + entry.group(1));
            Files.write(file, Base64.getDecoder().decode(entry.group(2)));
            settings.put(entry.group(1), file.toString());
        }
        return settings;
    }

    /// Controllers know each other by their certificates. Brokers log in like clients.
    Map<String, String> kafkaNode(String host) throws IOException {
        var settings = new TreeMap<>(KafkaNodes.tls(path, host));
        settings.putAll(Map.of(
                "broker.rack", weirlogNode(host).getOrDefault("broker.rack", ""),
                "listener.security.protocol.map", "CONTROLLER:SSL,PLAINTEXT:SASL_SSL",
                "listener.name.controller.ssl.client.auth", "required",
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config", login(" user_" + USER + "=\"" + token() + "\"")));
        return settings;
    }

    public WeirlogClient.Builder client(String addresses) throws IOException {
        return WeirlogClient.builder()
                .bootstrap(addresses.split(",", -1))
                .tls(TlsOptions.trusting(authority()))
                .token(token());
    }

    public Map<String, Object> kafkaClient(String addresses) throws IOException {
        var config = KafkaNodes.clientConfig(addresses, Optional.of(authority().toString()));
        config.putAll(
                Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", login("")));
        return config;
    }

    private String login(String more) throws IOException {
        return "%s username=%s password=\"%s\"%s;".formatted(PLAIN, USER, token(), more);
    }
}
