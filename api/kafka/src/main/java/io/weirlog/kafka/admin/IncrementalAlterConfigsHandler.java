package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.share.GroupConfigs;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.listener.ServedBroker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;

/// Changes the configs that a request names, and keeps all others (KIP-339).
public final class IncrementalAlterConfigsHandler
        extends BrokerHandler<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData> {
    private final ConfigChanges configs;

    public IncrementalAlterConfigsHandler(ServedBroker broker, GroupConfigs groupConfigs) {
        super(broker, ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1, (data, _) -> new IncrementalAlterConfigsResponse(data));
        declares(Operation.ALTER_CONFIGS, ResourceType.TOPIC);
        declares(Operation.ALTER_CONFIGS, ResourceType.CLUSTER);
        declares(Operation.ALTER_CONFIGS, ResourceType.GROUP);
        this.configs = new ConfigChanges(broker, topics, groupConfigs);
    }

    @Override
    protected CompletableFuture<Reply> authorize(IncrementalAlterConfigsRequestData request, RequestContext context) {
        return filterItems(
                request,
                context,
                IncrementalAlterConfigsRequestData::resources,
                one -> context.authorizer()
                        .errorForConfigs(Operation.ALTER_CONFIGS, one.resourceType(), one.resourceName()),
                IncrementalAlterConfigsResponseData::responses,
                IncrementalAlterConfigsHandler::result,
                allowed -> handle(allowed, context));
    }

    @Override
    protected CompletableFuture<Reply> handle(IncrementalAlterConfigsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, 0);
        var results = AdminCalls.each(
                request.resources(),
                one -> List.of(one.resourceType(), one.resourceName()),
                one -> {
                    configs.apply(
                            calls,
                            context,
                            one.resourceType(),
                            one.resourceName(),
                            one.configs(),
                            request.validateOnly());
                    return result(one, Errors.NONE.code()).setErrorMessage(null);
                },
                (one, error) -> result(one, error.error().code()).setErrorMessage(error.message()));
        return Reply.now(new IncrementalAlterConfigsResponseData().setResponses(results));
    }

    private static AlterConfigsResourceResponse result(AlterConfigsResource resource, short error) {
        return new AlterConfigsResourceResponse()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setErrorCode(error);
    }
}
