package io.weirlog.kafka.network;

import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.MetadataImage;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/// Lists the served APIs with their versions, and the cluster's features in Kafka's terms (KIP-584).
final class ApiVersionsHandler extends ApiHandler<ApiVersionsRequestData, ApiVersionsResponseData> {
    /// Tools derive the broker's version from this level. It stands for Kafka 4.4, whose protocol the port speaks.
    private static final short METADATA_VERSION = 33;
    /// Clients of Kafka 4.x use the second version of KIP-890 at this level.
    private static final short TRANSACTION_VERSION = 2;

    /// Share groups with dead letters (KIP-1191).
    private static final short SHARE_VERSION = 2;

    private static final int NO_NODE = -1;

    private final Collection<ApiHandler<?, ?>> handlers;
    private final HandlerRegistry.Identity self;
    private final Supplier<MetadataImage> images;

    /// @param handlers a live view, which includes this one
    ApiVersionsHandler(
            Collection<ApiHandler<?, ?>> handlers, HandlerRegistry.Identity self, Supplier<MetadataImage> images) {
        super(ApiKeys.API_VERSIONS, 0, 5, (data, _) -> new ApiVersionsResponse(data));
        this.handlers = handlers;
        this.self = self;
        this.images = images;
    }

    @Override
    protected CompletableFuture<Reply> handle(ApiVersionsRequestData request, RequestContext context) {
        if ((request.clusterId() == null) != (request.nodeId() == NO_NODE)) {
            throw Errors.INVALID_REQUEST.exception("a client names both the cluster and the node, or neither");
        }
        // The client's metadata are outdated if the address now belongs to another node or cluster (KIP-1242).
        if (request.clusterId() != null
                && !self.equals(new HandlerRegistry.Identity(request.clusterId(), request.nodeId()))) {
            throw Errors.REBOOTSTRAP_REQUIRED.exception("this is not the node that the client expects");
        }
        return Reply.now(response(Errors.NONE));
    }

    /// Builds the response. A client whose version is too new gets it in version 0 with an error and retries (KIP-511).
    ApiVersionsResponseData response(Errors error) {
        var image = images.get();
        var answer = new ApiVersionsResponseData().setErrorCode(error.code()).setFinalizedFeaturesEpoch(image.index());
        addFeature(answer, "metadata.version", METADATA_VERSION, METADATA_VERSION);
        addFeature(answer, "group.version", (short) 1, (short) 1);
        addFeature(answer, "eligible.leader.replicas.version", (short) 1, (short) 1);
        addFeature(answer, "transaction.version", (short) 1, TRANSACTION_VERSION);
        addFeature(answer, "share.version", (short) 1, SHARE_VERSION);
        for (var handler : handlers) {
            answer.apiKeys()
                    .add(new ApiVersion()
                            .setApiKey(handler.key().id)
                            .setMinVersion((short) handler.announcedMinVersion())
                            .setMaxVersion((short) handler.maxVersion()));
        }
        return answer;
    }

    private static void addFeature(ApiVersionsResponseData answer, String name, short min, short level) {
        answer.supportedFeatures()
                .add(new SupportedFeatureKey().setName(name).setMinVersion(min).setMaxVersion(level));
        answer.finalizedFeatures()
                .add(new FinalizedFeatureKey()
                        .setName(name)
                        .setMinVersionLevel(level)
                        .setMaxVersionLevel(level));
    }
}
