package io.weirlog.cli.cluster;

import com.google.common.base.Throwables;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.weirlog.cli.support.BootstrapOption;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.Admin;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.config.AdvertisedHosts;
import io.weirlog.server.config.ListenerKeys;
import io.weirlog.server.peer.BrokerLinks;
import io.weirlog.server.request.IdentityInterceptor;
import io.weirlog.tls.TlsFileException;
import io.weirlog.tls.TlsKeys;
import io.weirlog.v1.Broker;
import io.weirlog.v1.BrokerListener;
import io.weirlog.v1.ProductionCheck;
import io.weirlog.v1.ProductionStatus;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The production check `addresses`, which connects to each address that the brokers advertise to clients. The command
/// runs it, because only a client's machine has the names, routes and authorities of clients.
///
/// An unreachable address fails the check only if its name is unknown or the connection is refused, its host differs
/// from the one at which other nodes reach the broker, and a further sign points to a mistake. One sign is that the
/// same kind of port answers at another broker. The other is a loopback address, although `--bootstrap-server` names a
/// broker itself. At a listener with TLS settings of its own, only the certificate's name and dates count.
final class AddressCheck {
    /// An address that drops packets holds a thread until the deadline, so a large cluster needs many.
    private static final int PROBES_MAX = 256;
    /// A call needs a client and a login, which cost more than a probe.
    private static final int CALLS_MAX = 16;

    private static final int NAMED_MAX = 10;

    private final BootstrapOption bootstrap;
    private final Optional<TlsKeys> keys;
    private final Optional<String> identity;
    private final List<Broker> brokers;
    private final Semaphore calls = new Semaphore(CALLS_MAX);
    /// The names of the listeners at which at least one broker has accepted a connection.
    private final Set<String> reachedListeners = ConcurrentHashMap.newKeySet();

    /// @param notice the faults that a person should look at, also if the check passes
    record Result(ProductionCheck check, Optional<String> notice) {}

    /// A connection that could not be opened. The cause may be this machine's place in the network.
    ///
    /// @param internalHost the host at which the other nodes reach the broker
    record Unreached(String host, String internalHost, IOException failure) {
        /// Returns whether the address must be wrong for clients too. A firewall explains a missing answer, and also a
        /// refusal at a host that other nodes use. A listener that is reached nowhere may serve
        /// another network.
        ///
        /// @param reachesListener whether this machine reaches the same listener at another broker
        /// @param isDirect whether the command has come to a broker's own host, and not through a load balancer
        boolean isMistake(boolean reachesListener, boolean isDirect) {
            boolean leadsNowhere = failure instanceof ConnectException || failure instanceof UnknownHostException;
            return leadsNowhere
                    && !host.equalsIgnoreCase(internalHost)
                    && (reachesListener || (isDirect && isLoopback()));
        }

        private boolean isLoopback() {
            return host.equalsIgnoreCase("localhost")
                    || (InetAddresses.isInetAddress(host)
                            && InetAddresses.forString(host).isLoopbackAddress());
        }
    }

    private record Target(int broker, String internalHost, BrokerListener listener) {
        boolean is(String name) {
            return listener.getName().equals(name);
        }

        boolean isKafka() {
            return listener.getName().startsWith(ListenerNames.KAFKA);
        }

        /// Further Kafka listeners exist for other networks, which this machine need not reach.
        boolean isForOtherNetworks() {
            return isKafka() && !is(ListenerNames.KAFKA);
        }

        String hostKey() {
            return ListenerKeys.ofEndpoint(isKafka() ? listener.getName() : ListenerNames.CLIENT, "advertised.host");
        }

        Optional<Fault> fault(String error, String remedy) {
            return Optional.of(new Fault(this, error, remedy, Optional.empty()));
        }

        private String use() {
            return switch (listener.getName()) {
                case ListenerNames.CLIENT -> "gRPC";
                case ListenerNames.KAFKA -> "Kafka";
                case ListenerNames.SCHEMAS -> "the schema registry";
                default -> "the listener " + listener.getName();
            };
        }
    }

    /// @param remedy empty if the fault may be intended, and so does not fail the check
    /// @param unreached present if the connection itself has failed
    private record Fault(Target target, String error, String remedy, Optional<Unreached> unreached) {
        String message() {
            return "Broker %d advertises %s for %s: %s."
                    .formatted(target.broker(), target.listener().getAddress(), target.use(), error);
        }
    }

    private AddressCheck(BootstrapOption bootstrap, Admin admin) throws TlsFileException {
        var files = bootstrap.tlsFiles();
        this.bootstrap = bootstrap;
        this.keys = files.isEmpty() ? Optional.empty() : Optional.of(TlsKeys.open(files.get()));
        this.identity = admin.clusterIdentity();
        this.brokers = admin.describeBrokers();
    }

    static Result run(BootstrapOption bootstrap, Admin admin) {
        if (bootstrap.isBootstrapOnly()) {
            return result(ProductionStatus.PRODUCTION_STATUS_PASS, "With --bootstrap-only no address is tried.", "");
        }
        try {
            return new AddressCheck(bootstrap, admin).run();
        } catch (WeirlogException | TlsFileException e) {
            return result(
                    ProductionStatus.PRODUCTION_STATUS_UNKNOWN,
                    "No address was tried: " + e.getMessage() + ".",
                    "Ask again.");
        }
    }

    private Result run() {
        var targets = brokers.stream()
                .filter(broker -> !isAbsent(broker))
                .flatMap(AddressCheck::targets)
                .toList();
        var faults = faults(targets);
        var suspects = faults.stream().filter(one -> !one.remedy().isEmpty()).toList();
        var failures = suspects.stream().filter(this::isMistake).toList();
        var check = failures.isEmpty()
                ? withoutMistakes(targets, faults)
                : check(
                        ProductionStatus.PRODUCTION_STATUS_FAIL,
                        joined(failures, Fault::message),
                        joined(failures, Fault::remedy));
        return new Result(
                check,
                suspects.isEmpty()
                        ? Optional.empty()
                        : Optional.of(joined(suspects, Fault::message) + " " + joined(suspects, Fault::remedy)));
    }

    private ProductionCheck withoutMistakes(List<Target> targets, List<Fault> faults) {
        var absent = brokers.stream()
                .filter(AddressCheck::isAbsent)
                .map(broker -> "node " + broker.getBrokerId())
                .collect(Collectors.joining(", "));
        if (!absent.isEmpty()) {
            return check(
                    ProductionStatus.PRODUCTION_STATUS_UNKNOWN,
                    "Brokers that are absent: " + absent + ".",
                    "Start them.");
        }
        var reached = "This machine reaches "
                + Quantities.count(targets.size() - faults.size(), "advertised address", "advertised addresses") + ".";
        var rest = faults.isEmpty() ? "" : " Try the others from their own networks. " + joined(faults, Fault::message);
        return check(ProductionStatus.PRODUCTION_STATUS_PASS, reached + rest, "");
    }

    /// A broker that has crashed is silent for a while before it is fenced, and its addresses are not to blame.
    private static boolean isAbsent(Broker broker) {
        return broker.getFenced() || !broker.getError().isEmpty();
    }

    private boolean isMistake(Fault fault) {
        boolean reachesListener =
                reachedListeners.contains(fault.target().listener().getName());
        boolean isDirect = brokers.stream().map(Broker::getInternalAddress).anyMatch(bootstrap::namesHostOf);
        return fault.unreached()
                .map(one -> one.isMistake(reachesListener, isDirect))
                .orElse(true);
    }

    private static String hostOf(String address) {
        return HostAndPort.fromString(address).getHost();
    }

    private static Stream<Target> targets(Broker broker) {
        var grpc = BrokerListener.newBuilder()
                .setName(ListenerNames.CLIENT)
                .setAddress(broker.getAddress())
                .build();
        return Stream.concat(Stream.of(grpc), broker.getListenersList().stream())
                .map(listener -> new Target(broker.getBrokerId(), hostOf(broker.getInternalAddress()), listener));
    }

    private List<Fault> faults(List<Target> targets) {
        try (var pool = Executors.newFixedThreadPool(PROBES_MAX)) {
            var tries = targets.stream()
                    .map(target -> CompletableFuture.supplyAsync(
                            () -> misnamed(target, targets).or(() -> connect(target)), pool))
                    .toList();
            return tries.stream().flatMap(one -> one.join().stream()).toList();
        }
    }

    /// Finds the wrong addresses at which a connection may still succeed.
    private static Optional<Fault> misnamed(Target target, List<Target> all) {
        var address = target.listener().getAddress();
        if (AdvertisedHosts.isWildcard(hostOf(address))) {
            return target.fault("other machines cannot reach a wildcard", ownName(target));
        }
        return all.stream()
                .filter(other -> target.isKafka() && other.is(target.listener().getName()))
                .filter(other -> other.broker() != target.broker()
                        && other.listener().getAddress().equals(address))
                .findFirst()
                .flatMap(other -> target.fault("so does broker " + other.broker(), ownName(target)));
    }

    private static String ownName(Target target) {
        return "Set " + target.hostKey() + " to the broker's own name, and restart it.";
    }

    /// A plain connection comes first also for gRPC, because a client would retry a refusal until its deadline.
    private Optional<Fault> connect(Target target) {
        var listener = target.listener();
        var trusted = keys.filter(_ -> !listener.getOwnTls());
        boolean isReached = false;
        try (var probe = new PortProbe(HostAndPort.fromString(listener.getAddress()))) {
            probe.connect();
            isReached = true;
            reachedListeners.add(listener.getName());
            if (target.is(ListenerNames.CLIENT) && keys.isPresent()) {
                probe.secure(keys, "h2");
            } else if (listener.getTls()) {
                probe.secure(trusted);
            }
            // A listener with its own TLS may demand a certificate that this command lacks.
            if (target.isKafka() && (!listener.getTls() || trusted.isPresent())) {
                probe.askKafka();
            }
        } catch (IOException e) {
            Optional<Unreached> unreached = isReached
                    ? Optional.empty()
                    : Optional.of(new Unreached(hostOf(listener.getAddress()), target.internalHost(), e));
            return Optional.of(new Fault(target, BrokerLinks.describe(e), remedy(target, e), unreached));
        }
        return target.is(ListenerNames.CLIENT) ? call(target) : Optional.empty();
    }

    private static String remedy(Target target, IOException failure) {
        if (Throwables.getCausalChain(failure).stream().anyMatch(CertificateException.class::isInstance)) {
            return "Give the broker a valid certificate for that host, or correct " + target.hostKey() + ".";
        }
        if (target.isForOtherNetworks()) {
            return "";
        }
        return target.is(ListenerNames.CLIENT)
                ? "Correct " + target.hostKey() + ", or open the port. If clients use only a load balancer, give them"
                        + " and this command --bootstrap-only."
                : "Correct " + target.hostKey() + " and the port, or open it.";
    }

    private Optional<Fault> call(Target target) {
        calls.acquireUninterruptibly();
        try {
            if (!isOfCluster(target)) {
                return target.fault("a broker of another cluster answers there", ownName(target));
            }
            int answering = answeringBroker(target);
            return answering == target.broker()
                    ? Optional.empty()
                    : target.fault("broker " + answering + " answers there", ownName(target));
        } catch (WeirlogException | StatusRuntimeException e) {
            return target.fault(
                    ErrorLines.oneLine(String.valueOf(e.getMessage())),
                    "Let that address lead to the broker, and give all brokers the same TLS and logins.");
        } finally {
            calls.release();
        }
    }

    /// Asks without the login, which another cluster must not see.
    private boolean isOfCluster(Target target) {
        var headers = new AtomicReference<Metadata>();
        try (var client = bootstrap.clientWithoutLoginAt(target.listener().getAddress(), PortProbe.STEP_MAX)) {
            var _ = HealthGrpc.newBlockingStub(client.channel())
                    .withInterceptors(MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()))
                    .withDeadlineAfter(PortProbe.STEP_MAX)
                    .check(HealthCheckRequest.getDefaultInstance());
        }
        return identity.equals(
                Optional.ofNullable(Objects.requireNonNull(headers.get()).get(IdentityInterceptor.HEADER)));
    }

    private int answeringBroker(Target target) {
        try (var client = bootstrap.clientOnlyAt(target.listener().getAddress(), PortProbe.STEP_MAX)) {
            return client.admin().describeCluster().node().value();
        }
    }

    private static String joined(List<Fault> faults, Function<Fault, String> part) {
        var all = faults.stream().map(part).distinct().toList();
        return String.join(" ", all.subList(0, Math.min(NAMED_MAX, all.size())))
                + (all.size() > NAMED_MAX ? " There are " + (all.size() - NAMED_MAX) + " more." : "");
    }

    private static Result result(ProductionStatus status, String message, String remedy) {
        return new Result(check(status, message, remedy), Optional.empty());
    }

    private static ProductionCheck check(ProductionStatus status, String message, String remedy) {
        return ProductionCheck.newBuilder()
                .setName("addresses")
                .setStatus(status)
                .setMessage(message)
                .setRemedy(remedy)
                .build();
    }
}
