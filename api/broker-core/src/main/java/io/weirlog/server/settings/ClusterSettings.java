package io.weirlog.server.settings;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.internal.v1.CheckSettingsRequest;
import io.weirlog.internal.v1.CheckSettingsResponse;
import io.weirlog.internal.v1.DescribeNodeSettingsRequest;
import io.weirlog.internal.v1.NodeSettingsServiceGrpc;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.ControllerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.DescribeSettingsResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reaches the [LocalSettings] of any node. Its methods block for at most two seconds.
public final class ClusterSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSettings.class);
    private static final long ANSWER_MILLIS_MAX = 2_000;

    private final NodeIdentity identity;
    private final LocalSettings own;
    private final NodeConnections connections;

    public ClusterSettings(NodeIdentity identity, LocalSettings own, NodeConnections connections) {
        this.identity = identity;
        this.own = own;
        this.connections = connections;
    }

    /// @throws ProblemException if the node is unknown or does not answer
    public DescribeSettingsResponse describe(MetadataImage image, BrokerId node) {
        if (node.equals(identity.nodeId())) {
            return own.describe();
        }
        try {
            return service(image, node)
                    .describeNodeSettings(DescribeNodeSettingsRequest.newBuilder()
                            .setCaller(identity.callerTo(node))
                            .build())
                    .getSettings();
        } catch (StatusRuntimeException e) {
            var why = e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                    ? " is still starting"
                    : " does not answer" + Contact.suffix(List.of(connections.contact(node, address(image, node))));
            throw new ProblemException(ServerProblems.unknownBroker(node.value()).toBuilder()
                    .setMessage("node " + node + why)
                    .build());
        }
    }

    /// Returns the problems that the brokers concerned find with a change. Silent brokers are skipped, because
    /// settings are often changed to deal with a failure.
    public List<String> check(MetadataImage image, AlterSettingsRequest change) {
        var answers = new TreeMap<BrokerId, CompletableFuture<CheckSettingsResponse>>();
        for (var broker : image.brokers()) {
            if (!broker.fenced()
                    && (!change.hasNodeId() || change.getNodeId() == broker.id().value())) {
                answers.put(
                        broker.id(),
                        CompletableFuture.supplyAsync(
                                        () -> check(image, broker.id(), change), Thread::startVirtualThread)
                                .orTimeout(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                                .exceptionally(failure -> {
                                    LOG.warn(
                                            "broker {} has not checked a change of settings: {}",
                                            broker.id(),
                                            Futures.cause(failure).toString());
                                    return CheckSettingsResponse.getDefaultInstance();
                                }));
            }
        }
        var problems = new LinkedHashMap<String, String>();
        answers.forEach((broker, answer) -> answer.join()
                .getProblemsList()
                .forEach(problem -> problems.putIfAbsent(problem, problem + " (on broker " + broker + ")")));
        return List.copyOf(problems.values());
    }

    private CheckSettingsResponse check(MetadataImage image, BrokerId broker, AlterSettingsRequest change) {
        return broker.equals(identity.nodeId())
                ? own.check(change)
                : service(image, broker)
                        .checkSettings(CheckSettingsRequest.newBuilder()
                                .setCaller(identity.callerTo(broker))
                                .setChange(change)
                                .build());
    }

    private NodeSettingsServiceGrpc.NodeSettingsServiceBlockingStub service(MetadataImage image, BrokerId node) {
        var address = address(image, node);
        connections.retryNow(address);
        return NodeSettingsServiceGrpc.newBlockingStub(connections.toBroker(node, address))
                .withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    private static Endpoint address(MetadataImage image, BrokerId node) {
        return image.broker(node)
                .map(BrokerImage::endpoints)
                .or(() -> image.controller(node).map(ControllerImage::endpoints))
                .map(endpoints -> endpoints.get(ListenerNames.INTERNAL))
                .orElseThrow(() -> new ProblemException(ServerProblems.unknownBroker(node.value())));
    }
}
