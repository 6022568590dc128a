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
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsResponse;

/// Sets the configs that a request names, and resets all others. Clients older than KIP-339 use this API.
public final class AlterConfigsHandler extends BrokerHandler<AlterConfigsRequestData, AlterConfigsResponseData> {
    private final ConfigChanges configs;

    public AlterConfigsHandler(ServedBroker broker, GroupConfigs groupConfigs) {
        super(broker, ApiKeys.ALTER_CONFIGS, 0, 2, (data, _) -> new AlterConfigsResponse(data));
        declares(Operation.ALTER_CONFIGS, ResourceType.TOPIC);
        declares(Operation.ALTER_CONFIGS, ResourceType.CLUSTER);
        declares(Operation.ALTER_CONFIGS, ResourceType.GROUP);
        this.configs = new ConfigChanges(broker, topics, groupConfigs);
    }

    @Override
    protected CompletableFuture<Reply> authorize(AlterConfigsRequestData request, RequestContext context) {
        return filterItems(
                request,
                context,
                AlterConfigsRequestData::resources,
                one -> context.authorizer()
                        .errorForConfigs(Operation.ALTER_CONFIGS, one.resourceType(), one.resourceName()),
                AlterConfigsResponseData::responses,
                AlterConfigsHandler::result,
                allowed -> handle(allowed, context));
    }

    @Override
    protected CompletableFuture<Reply> handle(AlterConfigsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, 0);
        var results = AdminCalls.each(
                request.resources(),
                one -> List.of(one.resourceType(), one.resourceName()),
                one -> {
                    var changes = configs.replacement(one);
                    configs.apply(
                            calls, context, one.resourceType(), one.resourceName(), changes, request.validateOnly());
                    return result(one, Errors.NONE.code()).setErrorMessage(null);
                },
                (one, error) -> result(one, error.error().code()).setErrorMessage(error.message()));
        return Reply.now(new AlterConfigsResponseData().setResponses(results));
    }

    private static AlterConfigsResourceResponse result(AlterConfigsResource resource, short error) {
        return new AlterConfigsResourceResponse()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setErrorCode(error);
    }
}
