package io.weirlog.simulation;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.metadata.MetadataUnavailableException;
import io.weirlog.metadata.Submission;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.grpc.admin.QuorumApi;
import io.weirlog.server.node.BrokerMetadata;
import io.weirlog.server.peer.NodeConnections;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.settings.LocalSettings;
import io.weirlog.server.settings.SettingChecks;
import io.weirlog.server.tls.NodeTls;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// Connects one life of a broker with the model of the metadata quorum, as a node without the role controller.
final class SimQuorumAccess implements BrokerMetadata {
    private static final long UNREACHABLE_MICROS = 500_000;

    final NodeIdentity identity;
    private final ClusterSim cluster;
    private final SimLife life;
    private final LiveConfig config;
    private final NodeTls tls = NodeTls.off(new SimpleMeterRegistry());
    private final NodeConnections connections = new NodeConnections(tls, Runnable::run);
    private final Controllers controllers;

    SimQuorumAccess(SimLife life, NodeConfig config) {
        this.cluster = life.cluster;
        this.life = life;
        this.identity = new NodeIdentity("simulated", life.id(), life.feed()::image);
        this.config = new LiveConfig(config, life.clock());
        this.controllers = new Controllers(life.id(), Map.of(), Optional.empty());
        var _ = this.config.follow(life.feed());
        var _ = connections.follow(life.feed());
    }

    @Override
    public MetadataFeed feed() {
        return life.feed();
    }

    @Override
    public MetadataClient client() {
        return command -> command instanceof MetadataCommand.AlterArchive
                ? cluster.archive.orElseThrow().commit(life, command)
                : propose(command);
    }

    @Override
    public MetadataClient requests() {
        return this::propose;
    }

    private CompletableFuture<MetadataReply> propose(MetadataCommand command) {
        var answer = new CompletableFuture<MetadataReply>();
        var histories = cluster.controller.tasks.histories;
        if (!cluster.network.reachesController(life.number())) {
            life.after(UNREACHABLE_MICROS, () -> answer.completeExceptionally(unavailable(true)));
        } else if (!histories.takesProposalsOf(identity)) {
            SimMetadata.Outcome outcome = histories.refuse(identity, command) instanceof Submission.Answered(var reply)
                    ? new SimMetadata.Outcome.Answered(reply, 0)
                    : new SimMetadata.Outcome.Failed(true);
            life.after(UNREACHABLE_MICROS, () -> life.spawn(() -> complete(answer, outcome)));
        } else if (life.isAlive()) {
            cluster.metadata.propose(command, outcome -> life.spawn(() -> complete(answer, outcome)));
        }
        return answer;
    }

    private void complete(CompletableFuture<MetadataReply> answer, SimMetadata.Outcome outcome) {
        switch (outcome) {
            case SimMetadata.Outcome.Answered(var reply, var position) -> {
                if (cluster.switches.repliesBringTheirMetadata()) {
                    life.feed().reached(position);
                }
                answer.complete(reply);
            }
            case SimMetadata.Outcome.Failed(var notApplied) -> answer.completeExceptionally(unavailable(notApplied));
        }
    }

    private static MetadataUnavailableException unavailable(boolean notApplied) {
        return new MetadataUnavailableException("no answer", notApplied, null);
    }

    @Override
    public CompletableFuture<Void> caughtUp() {
        var reached = new CompletableFuture<Void>();
        if (life.reachesController() && !cluster.metadata.isLost(life.feed().position())) {
            var position = cluster.metadata.length() - 1;
            life.after(cluster.network.delay(), () -> {
                life.feed().reached(position);
                life.spawn(() -> reached.complete(null));
            });
        } else {
            life.after(UNREACHABLE_MICROS, () -> life.spawn(() -> reached.completeExceptionally(unavailable(true))));
        }
        return reached;
    }

    @Override
    public LiveConfig liveConfig() {
        return config;
    }

    @Override
    public LocalSettings settings() {
        return new LocalSettings(
                identity,
                config,
                feed()::image,
                new SettingChecks.Machine(_ -> SimSmallDisks.LARGE_BYTES, OptionalLong::empty));
    }

    @Override
    public QuorumApi quorumService() {
        return new QuorumApi(life.id(), Optional.empty(), feed()::image, requests(), Optional::empty);
    }

    @Override
    public Controllers controllers() {
        return controllers;
    }

    @Override
    public NodeConnections connections() {
        return connections;
    }

    @Override
    public NodeTls tls() {
        return tls;
    }
}
