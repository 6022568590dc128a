package io.weirlog.server.status;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.BrokerId;
import io.weirlog.internal.v1.DescribeNodeRequest;
import io.weirlog.internal.v1.DescribeNodeResponse;
import io.weirlog.internal.v1.NodeServiceGrpc;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks all nodes for their version, their setup and their time. The metadata lack the first two: that would take a
/// newer feature level, and both matter while the nodes still differ.
public final class NodeReports {
    private static final Logger LOG = LoggerFactory.getLogger(NodeReports.class);

    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
    /// A node that is known to be missing gets less time. A refusal or a TLS error usually arrives sooner.
    private static final Duration CONTACT_MAX = Duration.ofMillis(500);
    /// This node's own report needs a limit too, because the disk of its secrets may hang.
    private static final Duration OWN_SETUP_MAX = Duration.ofSeconds(10);

    private final NodeIdentity identity;
    private final NodeApi own;
    private final Controllers controllers;
    private final NodeConnections connections;
    private final Executor executor;

    /// @param executor runs blocking calls
    public NodeReports(
            NodeIdentity identity,
            NodeApi own,
            Controllers controllers,
            NodeConnections connections,
            Executor executor) {
        this.identity = identity;
        this.own = own;
        this.controllers = controllers;
        this.connections = connections;
        this.executor = executor;
    }

    /// Returns the reports of all brokers and controllers that respond, by node id. The future never fails.
    public CompletableFuture<Map<BrokerId, NodeReport>> ask(MetadataImage image) {
        return ask(image, _ -> false);
    }

    /// @param skipped the nodes that are not asked
    public CompletableFuture<Map<BrokerId, NodeReport>> ask(MetadataImage image, Predicate<BrokerId> skipped) {
        var nodes = addresses(image);
        nodes.keySet().removeIf(skipped);
        nodes.values().forEach(connections::retryNow);
        return collect(
                nodes,
                (node, address) -> ask(node, address, true, ANSWER_MAX)
                        .completeOnTimeout(Optional.empty(), OWN_SETUP_MAX.toMillis(), TimeUnit.MILLISECONDS));
    }

    /// Calls the selected nodes once more, and returns how each call has ended. The future never fails.
    public CompletableFuture<Map<BrokerId, Contact>> contacts(MetadataImage image, Predicate<BrokerId> whom) {
        var nodes = addresses(image);
        nodes.keySet().removeIf(whom.negate());
        nodes.values().forEach(connections::retryNow);
        return collect(
                nodes,
                (node, address) -> CompletableFuture.supplyAsync(() -> reach(node, address), executor)
                        .exceptionally(_ -> contact(node, address))
                        .thenApply(Optional::of));
    }

    private Contact reach(BrokerId node, Endpoint address) {
        try {
            var _ = describe(node, address, false, CONTACT_MAX);
            return Contact.answering(node, address.toString());
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                            && EmptyControllers.isAt(connections.channel(address), node, ANSWER_MAX)
                    ? new Contact(node, address.toString(), "it runs, but has no metadata", true)
                    : contact(node, address);
        }
    }

    /// Returns the node's address with the last error of the calls to it.
    public Contact contact(BrokerId node, Endpoint address) {
        return connections.contact(node, address);
    }

    /// Returns the [NodeReport#clockOffsetMillis] of the other nodes with the lowest ids, except for fenced brokers.
    CompletableFuture<List<Long>> clockOffsets(MetadataImage image, int nodesMax) {
        var nodes = addresses(image);
        // All brokers are fenced while a cluster starts, but its controllers answer.
        var voters = controllers.addresses().keySet();
        nodes.keySet()
                .removeIf(node -> node.equals(identity.nodeId())
                        || (!voters.contains(node)
                                && image.broker(node)
                                        .filter(BrokerImage::fenced)
                                        .isPresent()));
        while (nodes.size() > nodesMax) {
            nodes.pollLastEntry();
        }
        return collect(nodes, (node, address) -> ask(node, address, false, ANSWER_MAX))
                .thenApply(reports -> reports.values().stream()
                        .flatMapToLong(report -> report.clockOffsetMillis().stream())
                        .boxed()
                        .toList());
    }

    private NavigableMap<BrokerId, Endpoint> addresses(MetadataImage image) {
        var nodes = new TreeMap<>(controllers.addresses());
        for (var broker : image.brokers()) {
            var address = broker.endpoints().get(ListenerNames.INTERNAL);
            if (address != null) {
                nodes.put(broker.id(), address);
            }
        }
        return nodes;
    }

    private static <T> CompletableFuture<Map<BrokerId, T>> collect(
            Map<BrokerId, Endpoint> nodes, BiFunction<BrokerId, Endpoint, CompletableFuture<Optional<T>>> question) {
        var answers = new HashMap<BrokerId, CompletableFuture<Optional<T>>>();
        nodes.forEach((node, address) -> answers.put(node, question.apply(node, address)));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var reports = new TreeMap<BrokerId, T>();
                    answers.forEach((node, answer) -> answer.join().ifPresent(report -> reports.put(node, report)));
                    return reports;
                });
    }

    private CompletableFuture<Optional<NodeReport>> ask(
            BrokerId node, Endpoint address, boolean withSetup, Duration waitMax) {
        return CompletableFuture.supplyAsync(() -> call(node, address, withSetup, waitMax), executor)
                .exceptionally(failure -> {
                    LOG.warn("node {} could not be asked for its version", node, failure);
                    return Optional.empty();
                });
    }

    private Optional<NodeReport> call(BrokerId node, Endpoint address, boolean withSetup, Duration waitMax) {
        long askedNanos = System.nanoTime();
        try {
            var answer = describe(node, address, withSetup, waitMax);
            return Optional.of(new NodeReport(answer, clockOffsetMillis(answer, askedNanos)));
        } catch (StatusRuntimeException e) {
            LOG.debug("node {} does not report its version", node, e);
            return Optional.empty();
        } catch (IllegalStateException e) {
            LOG.debug("this node stops", e);
            return Optional.empty();
        }
    }

    private DescribeNodeResponse describe(BrokerId node, Endpoint address, boolean withSetup, Duration waitMax) {
        if (node.equals(identity.nodeId())) {
            return own.describe(withSetup);
        }
        return NodeServiceGrpc.newBlockingStub(connections.toBroker(node, address))
                .withDeadlineAfter(waitMax.toMillis(), TimeUnit.MILLISECONDS)
                .describeNode(DescribeNodeRequest.newBuilder()
                        .setCaller(identity.callerTo(node))
                        .setWithSetup(withSetup)
                        .build());
    }

    /// The node has read its clock at some moment of the call. A pause of either node makes that too vague.
    private static OptionalLong clockOffsetMillis(DescribeNodeResponse answer, long askedNanos) {
        long tookNanos = System.nanoTime() - askedNanos;
        return answer.hasWallMillis() && tookNanos <= ANSWER_MAX.toNanos()
                ? OptionalLong.of(answer.getWallMillis() - TimeUnit.NANOSECONDS.toMillis(askedNanos + tookNanos / 2))
                : OptionalLong.empty();
    }
}
