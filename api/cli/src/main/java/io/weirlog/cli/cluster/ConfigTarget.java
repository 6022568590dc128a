package io.weirlog.cli.cluster;

import io.weirlog.cli.support.Converters;
import io.weirlog.client.Settings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.v1.AlterSettingsRequest;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The option that directs a `config` command at one node.
final class ConfigTarget {
    @Option(
            names = {"--broker", "--node"},
            paramLabel = "ID",
            description = "Only this broker or controller. Default: the whole cluster.")
    private Optional<Integer> id = Optional.empty();

    Optional<BrokerId> node() {
        return id.map(Converters::brokerId);
    }

    Settings settings(WeirlogClient client) {
        return node().map(client.settings()::ofNode).orElseGet(client::settings);
    }

    AlterSettingsRequest.Builder request() {
        var request = AlterSettingsRequest.newBuilder();
        node().ifPresent(node -> request.setNodeId(node.value()));
        return request;
    }

    static String text(Optional<BrokerId> node) {
        return node.map(one -> "node " + one).orElse("the cluster");
    }
}
