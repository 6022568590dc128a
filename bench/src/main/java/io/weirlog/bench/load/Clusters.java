package io.weirlog.bench.load;

import static io.weirlog.bench.load.Contenders.FSYNC;
import static io.weirlog.bench.load.Contenders.KAFKA;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT_FSYNC;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT_RELEASE;
import static io.weirlog.bench.load.Contenders.KAFKA_SYNC;
import static io.weirlog.bench.load.Contenders.KAFKA_TLS;
import static io.weirlog.bench.load.Contenders.KAFKA_TUNED;
import static io.weirlog.bench.load.Contenders.PAGE_CACHE;
import static io.weirlog.bench.load.Contenders.RELEASE;
import static io.weirlog.bench.load.Contenders.TLS;
import static io.weirlog.bench.load.Contenders.TLS_FSYNC;
import static io.weirlog.bench.load.KafkaContender.settingsIn;

import io.weirlog.bench.cluster.ClusterFolder;
import io.weirlog.bench.cluster.KafkaNodes;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.Release;
import io.weirlog.bench.cluster.WeirlogNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Makes contenders from their names, and starts each kind of cluster when the first of them needs it.
final class Clusters {
    private static final List<String> NAMES = List.of(
            FSYNC, PAGE_CACHE, TLS, TLS_FSYNC, KAFKA_PORT_FSYNC, KAFKA_PORT, KAFKA, KAFKA_TUNED, KAFKA_SYNC, KAFKA_TLS);

    private final Path parent;
    private final int nodes;
    private final boolean forQueues;
    private final Setup setup;
    private final Map<Kind, WeirlogNodes> weirlog = new HashMap<>();
    private final Map<Kind, KafkaNodes> kafka = new HashMap<>();

    /// @param tls whether the cluster needs certificates besides those of a bundle
    private record Kind(boolean tls, String options, boolean cachedQueues) {}

    /// The properties that all clusters have, whatever their contenders' names say.
    ///
    /// @param logins whether the nodes have the bundle of `weirlog cluster init`, which includes TLS
    /// @param archive whether Weirlog's topics are archived; Kafka's never are
    /// @param release the program that the contender [Contenders#RELEASE] runs
    /// @param preparation is applied to each cluster before its start
    record Setup(boolean tls, boolean logins, boolean archive, Optional<Release> release, Preparation preparation) {
        static final Setup PLAIN = new Setup(false, false, false, Optional.empty(), _ -> {});
    }

    interface Preparation {
        void of(Nodes cluster) throws IOException, InterruptedException;
    }

    /// @param forQueues whether each durability class gets its own cluster, because all queues of a cluster share
    ///     one class
    Clusters(Path parent, int nodes, boolean forQueues, Setup setup) {
        this.setup = setup;
        this.forQueues = forQueues;
        this.parent = parent;
        this.nodes = nodes;
    }

    /// Returns a contender, which stops its cluster when it is closed.
    ///
    /// @param name the contender's name, optionally followed by JVM options, as in `weirlog fsync -XX:+UseZGC`, or
    ///     by Kafka broker settings, as in `kafka -Dnum.io.threads=2`. Those of `kafka tuned` are for its clients.
    Contender connect(String name) throws IOException, InterruptedException {
        var optionsAt = name.indexOf(" -");
        var options = optionsAt < 0 ? "" : name.substring(optionsAt + 1);
        var kind = optionsAt < 0 ? name : name.substring(0, optionsAt);
        var cachedQueues = forQueues && List.of(PAGE_CACHE, KAFKA_PORT).contains(kind);
        var plain = new Kind(setup.tls() && !setup.logins(), options, cachedQueues);
        var withoutOptions = new Kind(plain.tls(), "", cachedQueues);
        var encrypted = new Kind(!setup.logins(), options, cachedQueues);
        return switch (kind) {
            case FSYNC -> new WeirlogContender(weirlog(plain), topics("fsync"));
            case PAGE_CACHE -> new WeirlogContender(weirlog(plain), topics("page-cache"));
            case RELEASE -> new WeirlogContender(weirlog(released(plain)), topics("fsync"));
            case TLS -> new WeirlogContender(weirlog(encrypted), topics("page-cache"));
            case TLS_FSYNC -> new WeirlogContender(weirlog(encrypted), topics("fsync"));
            case KAFKA_PORT_FSYNC -> KafkaContender.withWeirlog(weirlog(plain), topics("fsync"));
            case KAFKA_PORT_RELEASE -> KafkaContender.withWeirlog(weirlog(released(plain)), topics("fsync"));
            case KAFKA_PORT -> KafkaContender.withWeirlog(weirlog(plain), topics("page-cache"));
            case KAFKA -> KafkaContender.withKafka(kafka(plain), Map.of());
            case KAFKA_TUNED -> KafkaContender.tuned(kafka(withoutOptions), Map.of(), settingsIn(options));
            case KAFKA_SYNC -> KafkaContender.tuned(kafka(plain), Map.of("flush.messages", "1"), Map.of());
            case KAFKA_TLS -> KafkaContender.withKafka(kafka(encrypted), Map.of());
            default -> throw new IllegalArgumentException("--only takes some of " + String.join(", ", NAMES));
        };
    }

    private Kind released(Kind kind) {
        var release = setup.release().orElseThrow(() -> new IllegalArgumentException(RELEASE + " needs --release"));
        return new Kind(kind.tls(), kind.options() + " " + release.option(), kind.cachedQueues());
    }

    private Map<String, String> topics(String durability) {
        return setup.archive()
                ? Map.of("durability", durability, "remote.storage.enable", "true")
                : Map.of("durability", durability);
    }

    private WeirlogNodes weirlog(Kind kind) throws IOException, InterruptedException {
        var cluster = weirlog.get(kind);
        if (cluster == null) {
            var folder = newFolder();
            var settings = new HashMap<String, String>(kind.tls() ? WeirlogNodes.tls(folder.resolve("tls")) : Map.of());
            if (kind.cachedQueues()) {
                settings.put("queue.durability", "page-cache");
            }
            if (setup.archive()) {
                settings.put("archive.url", newFolder().toString());
            }
            var roles = Collections.nCopies(nodes, "controller,broker");
            cluster = new WeirlogNodes(folder, roles, settings, new WeirlogNodes.Extras(true, kind.options()));
            start(cluster, folder, kind);
            weirlog.put(kind, cluster);
        }
        return cluster;
    }

    private KafkaNodes kafka(Kind kind) throws IOException, InterruptedException {
        var cluster = kafka.get(kind);
        if (cluster == null) {
            var folder = newFolder();
            cluster = KafkaContender.newKafka(folder, nodes, kind.tls(), kind.options());
            start(cluster, folder, kind);
            kafka.put(kind, cluster);
        }
        return cluster;
    }

    private void start(Nodes cluster, Path folder, Kind kind) throws IOException, InterruptedException {
        setup.preparation().of(cluster);
        if (setup.logins()) {
            var machine = List.of("127.0.0.1=rack");
            cluster.secureWith(ClusterFolder.init(folder.resolve("bundles"), machine, kind.options()));
        }
        cluster.startAll();
    }

    private Path newFolder() throws IOException {
        return Files.createTempDirectory(parent, "cluster");
    }
}
