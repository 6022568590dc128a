package io.weirlog.server.settings;

import io.grpc.ServerServiceDefinition;
import io.weirlog.internal.v1.CheckSettingsResponse;
import io.weirlog.internal.v1.DescribeNodeSettingsResponse;
import io.weirlog.internal.v1.NodeSettingsServiceGrpc;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.DescribeSettingsResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// `weirlog.internal.v1.NodeSettingsService`: the answers that depend on this node's configuration and machine.
public final class LocalSettings {
    private final NodeIdentity identity;
    private final LiveConfig config;
    private final Supplier<MetadataImage> image;
    private final SettingChecks.Machine machine;

    public LocalSettings(
            NodeIdentity identity, LiveConfig config, Supplier<MetadataImage> image, SettingChecks.Machine machine) {
        this.identity = identity;
        this.config = config;
        this.image = image;
        this.machine = machine;
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(NodeSettingsServiceGrpc.getServiceDescriptor())
                .unary(NodeSettingsServiceGrpc.getDescribeNodeSettingsMethod(), request -> {
                    identity.require(request.getCaller());
                    return DescribeNodeSettingsResponse.newBuilder()
                            .setSettings(describe())
                            .build();
                })
                .async(NodeSettingsServiceGrpc.getCheckSettingsMethod(), request -> {
                    identity.require(request.getCaller());
                    // The check may wait for a disk.
                    return CompletableFuture.supplyAsync(() -> check(request.getChange()), Thread::startVirtualThread);
                })
                .build();
    }

    DescribeSettingsResponse describe() {
        return SettingMessages.ofNode(config.refresh());
    }

    CheckSettingsResponse check(AlterSettingsRequest request) {
        var state = image.get().state();
        var change = SettingMessages.command(
                Uuids.newRequestId(), request, config.clock().millis());
        return CheckSettingsResponse.newBuilder()
                .addAllProblems(SettingChecks.ofBroker(
                        config.started(),
                        change,
                        state.settings(),
                        state.brokers().size(),
                        machine))
                .build();
    }
}
