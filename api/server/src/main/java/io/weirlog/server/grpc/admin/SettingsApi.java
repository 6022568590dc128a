package io.weirlog.server.grpc.admin;

import io.grpc.ServerServiceDefinition;
import io.weirlog.common.SafeText;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.core.SafeDefaults;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.RetiredKeys;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.MetadataPropagation;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.settings.ClusterSettings;
import io.weirlog.server.settings.DefaultNotices;
import io.weirlog.server.settings.SettingChecks;
import io.weirlog.server.settings.SettingMessages;
import io.weirlog.server.trash.TrashWarnings;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.AlterSettingsResponse;
import io.weirlog.v1.DescribeSettingsRequest;
import io.weirlog.v1.DescribeSettingsResponse;
import io.weirlog.v1.SettingsServiceGrpc;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `weirlog.v1.SettingsService`. A change is answered once the brokers in service have applied it.
public final class SettingsApi {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsApi.class);

    /// Keeps the message of a refusal within the limit of gRPC's trailers.
    private static final int MESSAGE_CHARS_MAX = 600;

    private final TopicLookup topics;
    private final MetadataRequests requests;
    private final LiveConfig own;
    private final ClusterSettings nodes;
    private final MetadataPropagation propagation;
    private final TrashWarnings warnings;
    private final Executor executor;

    /// @param executor runs blocking tasks
    public SettingsApi(
            TopicLookup topics,
            MetadataClient metadata,
            LiveConfig own,
            ClusterSettings nodes,
            MetadataPropagation propagation,
            TrashWarnings warnings,
            Executor executor) {
        this.topics = topics;
        this.requests = new MetadataRequests(metadata, executor);
        this.own = own;
        this.nodes = nodes;
        this.propagation = propagation;
        this.warnings = warnings;
        this.executor = executor;
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(SettingsServiceGrpc.getServiceDescriptor())
                .async(
                        SettingsServiceGrpc.getDescribeSettingsMethod(),
                        request -> CompletableFuture.supplyAsync(() -> describe(request), executor))
                .async(SettingsServiceGrpc.getAlterSettingsMethod(), this::alter)
                .build();
    }

    private DescribeSettingsResponse describe(DescribeSettingsRequest request) {
        return request.hasNodeId()
                ? nodes.describe(topics.image(), SettingMessages.node(request.getNodeId()))
                : SettingMessages.ofCluster(topics.image().state(), own.clock().millis());
    }

    /// Leaves out the retired keys. Their stored values can be unset, except the one that protects topics at level 6.
    private CompletableFuture<AlterSettingsResponse> alter(AlterSettingsRequest given) {
        var request = SettingMessages.resolved(
                given, topics.image().state().settings(), own.clock().millis());
        var ignored = Stream.concat(
                        request.getSetMap().keySet().stream().filter(RetiredKeys::contains),
                        request.getUnsetList().stream().filter(SafeDefaults.KEY::equals))
                .collect(Collectors.toCollection(TreeSet::new));
        if (ignored.isEmpty()) {
            return change(request);
        }
        var rest = request.toBuilder().clearUnset();
        ignored.forEach(rest::removeSet);
        request.getUnsetList().stream().filter(key -> !ignored.contains(key)).forEach(rest::addUnset);
        var notices = ignored.stream().map(RetiredKeys::notice).toList();
        notices.forEach(notice -> LOG.warn("{}", notice));
        var changed = rest.getSetCount() + rest.getUnsetCount() > 0
                ? change(rest.build())
                : CompletableFuture.completedFuture(AlterSettingsResponse.newBuilder()
                        .setMetadataIndex(topics.image().index())
                        .build());
        return changed.thenApply(
                answer -> answer.toBuilder().addAllNotices(notices).build());
    }

    private CompletableFuture<AlterSettingsResponse> change(AlterSettingsRequest request) {
        var command = SettingMessages.command(
                MetadataRequests.id(request.getRequestId()),
                request,
                own.clock().millis());
        var rights = CallRights.current();
        return topics.newest()
                .thenApplyAsync(
                        _ -> {
                            validate(request, command);
                            return losses(request, command, rights);
                        },
                        executor)
                .thenCompose(losses -> {
                    var image = topics.image();
                    var answer = AlterSettingsResponse.newBuilder()
                            .addAllWarnings(losses)
                            .addAllNotices(DefaultNotices.of(
                                    image.state(),
                                    command,
                                    topic -> rights.seesTopic(topic) && rights.seesTopicConfigs(topic)));
                    if (request.getValidateOnly()) {
                        return CompletableFuture.completedFuture(
                                answer.setMetadataIndex(image.index()).build());
                    }
                    return store(command).thenApply(index -> {
                        // Kafka's tools cannot show the notices.
                        answer.getNoticesList().forEach(notice -> LOG.info("settings changed: {}", notice));
                        return answer.setMetadataIndex(index).build();
                    });
                });
    }

    private void validate(AlterSettingsRequest request, MetadataCommand.AlterSettings command) {
        var image = topics.image();
        if (!command.node().map(image.state()::isRegistered).orElse(true)) {
            throw new ProblemException(ServerProblems.unknownBroker(request.getNodeId()));
        }
        refuseIfAny(SettingChecks.ofRequest(command, image.state().settings()));
        MetadataRequests.accepted(image.dryRun(command), "");
        if (!command.set().isEmpty()) {
            refuseIfAny(nodes.check(image, request));
        }
    }

    /// Refuses a change that loses something without consent. Otherwise returns the warnings, if they are wanted.
    private List<String> losses(
            AlterSettingsRequest request, MetadataCommand.AlterSettings command, CallRights rights) {
        boolean lacksConsent = !request.getValidateOnly()
                && !request.getAcceptLoss()
                && (command.set().containsKey(TrashRules.KEEP_KEY)
                        || command.unset().contains(TrashRules.KEEP_KEY));
        if (!lacksConsent && !request.getWithWarnings()) {
            return List.of();
        }
        var losses = warnings.of(topics.image(), command, rights::seesTopic);
        if (lacksConsent && !losses.isEmpty()) {
            refuseIfAny(List.of(
                    "the change needs consent, by accept_loss or by weirlog's --yes: " + String.join("; ", losses)));
        }
        return losses;
    }

    private CompletableFuture<Long> store(MetadataCommand command) {
        return requests.propose(command, Long::valueOf).thenCompose(index -> {
            own.refresh();
            return propagation.reached(index).thenApply(_ -> index);
        });
    }

    private static void refuseIfAny(List<String> problems) {
        if (!problems.isEmpty()) {
            var all = String.join("; ", problems);
            var message =
                    SafeText.of(all.length() > MESSAGE_CHARS_MAX ? all.substring(0, MESSAGE_CHARS_MAX) + "..." : all);
            throw new ProblemException(
                    Rejections.problem(new MetadataReply.Rejected(RejectReason.INVALID_CONFIG, message), ""));
        }
    }
}
