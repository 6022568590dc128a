package io.weirlog.bench.failover;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.weirlog.bench.cluster.ClusterFolder;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.BrokerStanding;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.WatchBrokersRequest;
import io.weirlog.v1.WatchBrokersResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Tells a [Verdicts] what the cluster says about itself. Weirlog's brokers announce each change, so even the shortest
/// demotion is seen. Kafka's are asked, and have neither demotions nor a health check.
final class Observer implements AutoCloseable {
    private static final Duration ASK_AGAIN = Duration.ofSeconds(1);
    private static final Duration HEALTH_MAX = Duration.ofSeconds(10);

    private interface Step {
        void run() throws IOException;
    }

    private final Verdicts verdicts;
    private final ClusterFolder folder;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final List<Runnable> closers = new CopyOnWriteArrayList<>();

    Observer(Verdicts verdicts, ClusterFolder folder) {
        this.verdicts = verdicts;
        this.folder = folder;
    }

    void watchWeirlog(String addresses) throws IOException {
        for (var address : addresses.split(",", -1)) {
            repeat(() -> watch(address));
        }
        var client = folder.client(addresses).requestTimeout(HEALTH_MAX).build();
        closers.add(client::close);
        repeat(() -> checkHealth(client));
    }

    private void watch(String address) throws IOException {
        var login = new Metadata();
        login.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + folder.token());
        var trust = TlsChannelCredentials.newBuilder()
                .trustManager(folder.authority().toFile())
                .build();
        var channel = NettyChannelBuilder.forTarget(address, trust)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(login))
                .build();
        try {
            ClusterServiceGrpc.newBlockingStub(channel)
                    .watchBrokers(WatchBrokersRequest.getDefaultInstance())
                    .forEachRemaining(message -> verdicts.heard(
                            message.getBrokerId(),
                            brokers(message, BrokerStanding::getDemoted),
                            brokers(message, BrokerStanding::getFenced),
                            System.currentTimeMillis()));
        } finally {
            channel.shutdownNow();
        }
    }

    private static Set<Integer> brokers(WatchBrokersResponse message, Predicate<BrokerStanding> condition) {
        return message.getBrokersList().stream()
                .filter(condition)
                .map(BrokerStanding::getBrokerId)
                .collect(Collectors.toSet());
    }

    private void checkHealth(WeirlogClient client) {
        if (verdicts.awaitsHealth()) {
            verdicts.checked(client.admin().checkHealth(), System.currentTimeMillis());
        }
    }

    /// Kafka's metadata leave out the fenced brokers.
    void watchKafka(Operator operator, int nodes) {
        IntStream.rangeClosed(1, nodes)
                .forEach(node -> repeat(() -> {
                    var listed = operator.brokers(node);
                    var fenced = IntStream.rangeClosed(1, nodes).filter(id -> !listed.contains(id));
                    verdicts.heard(
                            node, Set.of(), fenced.boxed().collect(Collectors.toSet()), System.currentTimeMillis());
                }));
    }

    private void repeat(Step step) {
        threads.add(Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    try {
                        step.run();
                    } catch (IOException | StatusRuntimeException | WeirlogException _) {
                        // Nodes are away on purpose. The stage checks that each one has been heard.
                    }
                    Thread.sleep(ASK_AGAIN);
                }
            } catch (InterruptedException _) {
                // The stage has ended.
            }
        }));
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        closers.forEach(Runnable::run);
    }
}
