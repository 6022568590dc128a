package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.listener.ServedBroker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;
import org.jspecify.annotations.Nullable;

/// Lists the quotas that match a filter (KIP-546).
public final class DescribeClientQuotasHandler
        extends BrokerHandler<DescribeClientQuotasRequestData, DescribeClientQuotasResponseData> {
    public DescribeClientQuotasHandler(ServedBroker broker) {
        super(broker, ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1, (data, _) -> new DescribeClientQuotasResponse(data));
        requires(Operation.DESCRIBE_CONFIGS);
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeClientQuotasRequestData request, RequestContext context) {
        var types = new HashSet<String>();
        for (var component : request.components()) {
            if (!component.entityType().isEmpty() && !ClientQuotaEntity.isValidEntityType(component.entityType())) {
                throw Errors.UNSUPPORTED_VERSION.exception("'" + component.entityType() + "' is not an entity type");
            }
            if (component.entityType().isEmpty() || !types.add(component.entityType())) {
                throw Errors.INVALID_REQUEST.exception(
                        "the entity type '" + component.entityType() + "' is empty, or is named more than once");
            }
        }
        topics.newest().join();
        var found = new HashMap<ClientQuotaEntity, Map<String, Double>>();
        topics.image().access().quotas().forEach(quota -> {
            var entity = QuotaMapping.entity(quota.entity());
            if (isWanted(entity, request)) {
                found.put(new ClientQuotaEntity(entity), QuotaMapping.limits(quota));
            }
        });
        return Reply.now(
                DescribeClientQuotasResponse.fromQuotaEntities(found, 0).data());
    }

    private static boolean isWanted(Map<String, @Nullable String> entity, DescribeClientQuotasRequestData request) {
        return request.components().stream().allMatch(component -> isWanted(entity, component))
                && (!request.strict() || entity.size() == request.components().size());
    }

    private static boolean isWanted(Map<String, @Nullable String> entity, ComponentData component) {
        var name = Optional.ofNullable(entity.get(component.entityType()));
        return entity.containsKey(component.entityType())
                && switch (component.matchType()) {
                    case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                        name.isPresent() && name.get().equals(component.match());
                    case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> name.isEmpty();
                    case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> true;
                    default ->
                        throw Errors.INVALID_REQUEST.exception(
                                "the type of match " + component.matchType() + " is unknown");
                };
    }
}
