package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.AlterQuotaRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;
import org.jspecify.annotations.Nullable;

/// Shows and changes quotas (KIP-546).
final class QuotaRequests {
    private final ServedBroker.Entries entries;
    private final TopicLookup topics;

    QuotaRequests(ServedBroker.Entries entries, TopicLookup topics) {
        this.entries = entries;
        this.topics = topics;
    }

    CompletableFuture<Reply> describe(DescribeClientQuotasRequestData request, RequestContext context) {
        var types = new HashSet<String>();
        for (var component : request.components()) {
            if (!ClientQuotaEntity.isValidEntityType(component.entityType()) || !types.add(component.entityType())) {
                throw Errors.INVALID_REQUEST.exception(
                        "'" + component.entityType() + "' is unknown, or there more than once");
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

    CompletableFuture<Reply> alter(AlterClientQuotasRequestData request, RequestContext context) {
        var calls = AdminCalls.of(entries, context, 0);
        return Reply.now(new AlterClientQuotasResponseData()
                .setEntries(AdminCalls.each(
                        request.entries(),
                        QuotaRequests::entity,
                        entry -> alter(calls, entry, request.validateOnly()),
                        QuotaRequests::result)));
    }

    private static Map<String, @Nullable String> entity(EntryData entry) {
        var entity = new HashMap<String, @Nullable String>();
        entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
        return entity;
    }

    private static AlterClientQuotasResponseData.EntryData alter(
            AdminCalls calls, EntryData entry, boolean validateOnly) {
        var change = AlterQuotaRequest.newBuilder().setSubject(QuotaMapping.subject(entity(entry)));
        for (var operation : entry.ops()) {
            var key = QuotaMapping.key(operation.key());
            if (operation.remove()) {
                change.addDeleteLimits(key);
            } else {
                change.putSetLimits(key, QuotaMapping.value(operation.key(), operation.value()));
            }
        }
        if (!validateOnly) {
            calls.askAccess(service -> service.alterQuota(change.build()));
        }
        return result(entry, ApiError.NONE);
    }

    private static AlterClientQuotasResponseData.EntryData result(EntryData entry, ApiError error) {
        return new AlterClientQuotasResponseData.EntryData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message())
                .setEntity(parts(entry));
    }

    private static List<AlterClientQuotasResponseData.EntityData> parts(EntryData entry) {
        return entry.entity().stream()
                .map(part -> new AlterClientQuotasResponseData.EntityData()
                        .setEntityType(part.entityType())
                        .setEntityName(part.entityName()))
                .toList();
    }
}
