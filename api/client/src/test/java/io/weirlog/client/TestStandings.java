package io.weirlog.client;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.weirlog.v1.BrokerStanding;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.WatchBrokersResponse;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/// Makes test brokers a cluster that serves `WatchBrokers`. One server can play several brokers behind a balancer.
final class TestStandings {
    static final String IDENTITY = "own";

    private static final Metadata.Key<String> IDENTITY_HEADER =
            Metadata.Key.of("weirlog-cluster-identity", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> BROKER_ID =
            Metadata.Key.of("weirlog-broker-id", Metadata.ASCII_STRING_MARSHALLER);

    private final Map<Integer, BrokerStanding> brokers = new TreeMap<>();
    private final Set<Integer> frozen = new HashSet<>();
    private final List<Open> calls = new ArrayList<>();
    private long index;

    private record Open(int broker, ServerCall<?, ?> call) {
        boolean isWatch() {
            return Connection.isWatch(call.getMethodDescriptor());
        }
    }

    InMemoryBroker start(int id) {
        var broker = InMemoryBroker.behind(new Door(attributes -> id));
        register(id, broker.address());
        return broker;
    }

    /// Starts a server that gives each connection to the broker that `next` names.
    InMemoryBroker balancingConnections(IntSupplier next) {
        var chosen = new HashMap<SocketAddress, Integer>();
        return InMemoryBroker.behind(new Door(attributes -> chosen.computeIfAbsent(
                Objects.requireNonNull(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)), peer -> next.getAsInt())));
    }

    /// Starts a server that gives each call to the broker that `next` names.
    InMemoryBroker balancingCalls(IntSupplier next) {
        return InMemoryBroker.behind(new Door(attributes -> next.getAsInt()));
    }

    synchronized void register(int id, String address) {
        brokers.put(
                id,
                BrokerStanding.newBuilder().setBrokerId(id).setAddress(address).build());
    }

    /// Makes the broker answer nothing, and leaves its connections open.
    synchronized void freeze(int id) {
        frozen.add(id);
    }

    synchronized void putInRack(String rack, int... ids) {
        change(broker -> broker.setRack(rack), ids);
    }

    synchronized void fence(int... ids) {
        change(broker -> broker.setFenced(true), ids);
    }

    synchronized void bringBack(int id) {
        frozen.remove(id);
        change(broker -> broker.setFenced(false), id);
    }

    synchronized void demote(int... ids) {
        change(broker -> broker.setDemoted(true), ids);
    }

    private void change(UnaryOperator<BrokerStanding.Builder> how, int... ids) {
        for (var id : ids) {
            brokers.computeIfPresent(
                    id, (key, broker) -> how.apply(broker.toBuilder()).build());
        }
        index++;
        calls.stream().filter(Open::isWatch).forEach(this::tell);
    }

    @SuppressWarnings("unchecked") // Only watches are told.
    private void tell(Open watch) {
        if (!frozen.contains(watch.broker())) {
            ((ServerCall<?, WatchBrokersResponse>) watch.call())
                    .sendMessage(WatchBrokersResponse.newBuilder()
                            .setBrokerId(watch.broker())
                            .setMetadataIndex(index)
                            .addAllBrokers(brokers.values())
                            .build());
        }
    }

    /// Returns the brokers at which calls of this method are open, in the order of their ids.
    synchronized List<Integer> serving(String method) {
        return calls.stream()
                .filter(open -> method.equals(open.call().getMethodDescriptor().getBareMethodName()))
                .map(Open::broker)
                .sorted()
                .toList();
    }

    /// A test broker names only itself, and a client would then forget the brokers that a watch has named.
    private synchronized DescribeClusterResponse withAllBrokers(DescribeClusterResponse own) {
        var all = own.toBuilder().setClusterIdentity(IDENTITY).clearBrokers();
        brokers.forEach((id, broker) -> all.addBrokersBuilder().setBrokerId(id).setAddress(broker.getAddress()));
        return all.build();
    }

    private synchronized boolean isFrozen(int id) {
        return frozen.contains(id);
    }

    private synchronized void ended(Open open) {
        calls.remove(open);
    }

    private final class Door implements ServerInterceptor {
        private final ToIntFunction<Attributes> route;

        Door(ToIntFunction<Attributes> route) {
            this.route = route;
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            Open open;
            Named<Q, R> named;
            boolean isServed;
            synchronized (TestStandings.this) {
                named = new Named<>(call, route.applyAsInt(call.getAttributes()));
                open = new Open(named.id, named);
                isServed = !open.isWatch() && !isFrozen(named.id);
                if (open.isWatch() && !isFrozen(named.id)) {
                    named.sendHeaders(new Metadata());
                    tell(open);
                }
                calls.add(open);
            }
            Context.current().addListener(context -> ended(open), Runnable::run);
            return isServed ? next.startCall(named, headers) : new ServerCall.Listener<>() {};
        }
    }

    private final class Named<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final int id;

        Named(ServerCall<Q, R> call, int id) {
            super(call);
            this.id = id;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            headers.put(BROKER_ID, Integer.toString(id));
            headers.put(IDENTITY_HEADER, IDENTITY);
            super.sendHeaders(headers);
        }

        @Override
        @SuppressWarnings("unchecked") // A description stays a description.
        public void sendMessage(R message) {
            if (!isFrozen(id)) {
                super.sendMessage(message instanceof DescribeClusterResponse own ? (R) withAllBrokers(own) : message);
            }
        }
    }
}
