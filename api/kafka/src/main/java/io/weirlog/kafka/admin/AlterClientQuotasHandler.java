package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.AlterQuotaRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// Sets and deletes quotas (KIP-546).
public final class AlterClientQuotasHandler
        extends BrokerHandler<AlterClientQuotasRequestData, AlterClientQuotasResponseData> {
    public AlterClientQuotasHandler(ServedBroker broker) {
        super(broker, ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, (data, _) -> new AlterClientQuotasResponse(data));
        requires(Operation.ALTER_CONFIGS);
    }

    @Override
    protected CompletableFuture<Reply> handle(AlterClientQuotasRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, 0);
        return Reply.now(new AlterClientQuotasResponseData()
                .setEntries(AdminCalls.each(
                        request.entries(),
                        AlterClientQuotasHandler::entity,
                        entry -> alter(calls, entry, request.validateOnly()),
                        AlterClientQuotasHandler::result)));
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
