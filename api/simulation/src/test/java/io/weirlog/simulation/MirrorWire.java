package io.weirlog.simulation;

import com.google.protobuf.Message;
import io.grpc.*;
import io.grpc.stub.ClientCalls;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.DeleteOffsetsRequest;
import io.weirlog.v1.DeleteOffsetsResponse;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteRecordsResponse;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.RegisterSchemaResponse;
import io.weirlog.v1.TopicPartitions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A connection of a mirror or a command to one node. It delays, loses and holds back messages, and shows a mirror's
/// changes to the oracle of Y5.
final class MirrorWire implements ClientInterceptor {
    private static final Set<String> CHANGES = Set.of(
            "CreateTopic",
            "AlterTopic",
            "CreatePartitions",
            "DeleteRecords",
            "DeleteTopic",
            "EmptyTrash",
            "CommitOffsets",
            "DeleteOffsets",
            "Append",
            "AlterSite",
            "ReportSite",
            "ImportAccess",
            "RegisterSchema",
            "DeleteSchemas",
            "AlterSchemaSettings");

    private final MirrorSim sim;
    private final MirrorSite site;
    private final String host;
    private final int port;
    private final boolean isOfMirror;
    private final Runnable onCall;

    MirrorWire(MirrorSim sim, String host, int port, boolean isOfMirror, Runnable onCall) {
        this.sim = sim;
        this.site = sim.siteAt(host + ":" + port);
        this.host = host;
        this.port = port;
        this.isOfMirror = isOfMirror;
        this.onCall = onCall;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        onCall.run();
        var carriesRecords = method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING;
        var slowed = options.withOption(SimCallEnd.LATENCY, () -> sim.faults.latencyMicros(site, carriesRecords));
        return new Call<>(method, next.newCall(method, slowed));
    }

    private final class Call<Q, R> extends ForwardingClientCall.SimpleForwardingClientCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private List<WatchedTopic> openTopics = List.of();
        private Optional<Q> sent = Optional.empty();
        private boolean isBroken;

        Call(MethodDescriptor<Q, R> method, ClientCall<Q, R> call) {
            super(call);
            this.method = method;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            super.start(
                    new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(R response) {
                            sent.ifPresent(request -> checkUnchanged(request, response, openTopics));
                            if (!isBroken && sim.faults.losesAnswer()) {
                                breakOff();
                            }
                            if (!isBroken) {
                                super.onMessage(response);
                            }
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            super.onClose(
                                    isBroken ? Status.UNAVAILABLE.withDescription("connection reset") : status,
                                    isBroken ? new Metadata() : trailers);
                        }
                    },
                    headers);
        }

        @Override
        public void sendMessage(Q request) {
            if (isOfMirror && request instanceof Message && CHANGES.contains(method.getBareMethodName())) {
                sent = Optional.of(request);
                openTopics = openAmong(request);
                if (sim.faults.holdsBack(() -> deliverLate(method, request))) {
                    breakOff();
                }
            }
            if (!isBroken) {
                super.sendMessage(request);
            }
        }

        @Override
        public void halfClose() {
            if (!isBroken) {
                super.halfClose();
            }
        }

        private void breakOff() {
            isBroken = true;
            super.cancel("the connection breaks", null);
        }
    }

    /// A deadline travels as a duration, so it does not stop a late request.
    private <Q, R> void deliverLate(MethodDescriptor<Q, R> method, Q request) {
        var openTopics = openAmong(request);
        var options = CallOptions.DEFAULT.withDeadlineAfter(5, TimeUnit.SECONDS);
        sim.world.say(() -> "a late " + method.getBareMethodName() + " reaches " + site);
        sim.world.count("mirror: late call" + (openTopics.isEmpty() ? "" : " for an open topic"));
        try {
            var channel = sim.run.connect(host, port, List.of());
            checkUnchanged(request, ClientCalls.blockingUnaryCall(channel, method, options, request), openTopics);
        } catch (StatusRuntimeException e) {
            sim.world.count("mirror: late call refused");
        }
    }

    /// Returns the open topics that a request would change. The typed topic stands for the registry.
    private List<WatchedTopic> openAmong(Object request) {
        var names = switch (request) {
            case AlterTopicRequest alter -> Stream.of(alter.getName());
            case CreatePartitionsRequest growth -> Stream.of(growth.getName());
            case DeleteRecordsRequest deletion ->
                deletion.getPartitionsList().stream().map(DeleteRecordsPartition::getTopic);
            case CommitOffsetsRequest commit -> commit.getOffsetsList().stream().map(OffsetCommit::getTopic);
            case DeleteOffsetsRequest deletion ->
                deletion.getPartitionsList().stream().map(TopicPartitions::getTopic);
            case RegisterSchemaRequest _ -> Stream.of(MirrorClients.TYPED);
            default -> Stream.<String>empty();
        };
        return names.flatMap(name -> site.topic(name).stream())
                .filter(topic -> topic.isOpen() && !isInEffect(request, topic))
                .toList();
    }

    private static boolean isInEffect(Object request, WatchedTopic topic) {
        return switch (request) {
            case AlterTopicRequest alter ->
                topic.configs.entrySet().containsAll(alter.getSetConfigsMap().entrySet());
            case CreatePartitionsRequest growth -> topic.logs.size() >= growth.getPartitions();
            default -> false;
        };
    }

    /// A repeated request gets its first answer again, so only the metadata tell whether a topic was altered.
    ///
    /// @param openTopics those that were open before the request left
    private void checkUnchanged(Object request, Object response, List<WatchedTopic> openTopics) {
        for (var topic : openTopics) {
            var isChanged = switch (response) {
                case DeleteRecordsResponse deletion ->
                    deletion.getResultsList().stream()
                            .anyMatch(one -> one.getTopic().equals(topic.name) && !one.hasProblem());
                case CommitOffsetsResponse commit -> succeeds(commit.getResultsList(), topic);
                case DeleteOffsetsResponse deletion -> succeeds(deletion.getResultsList(), topic);
                case RegisterSchemaResponse registration -> registration.getCreated();
                default -> isInEffect(request, topic);
            };
            ClusterOracle.check(
                    !isChanged || !topic.isOpen(),
                    "Y5: a mirror's %s has changed the open %s",
                    request.getClass().getSimpleName(),
                    topic);
        }
    }

    private static boolean succeeds(List<CommitResult> results, WatchedTopic topic) {
        return results.stream().anyMatch(one -> one.getTopic().equals(topic.name) && !one.hasProblem());
    }
}
