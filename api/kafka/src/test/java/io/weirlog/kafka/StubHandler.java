package io.weirlog.kafka;

import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.ApiHandler.Pipelining;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.SyncGroupResponse;

/// A handler that a test gives its logic, for ports without a node.
final class StubHandler extends ApiHandler<ApiMessage, ApiMessage> {
    private final Pipelining pipelining;
    private final BiFunction<ApiMessage, RequestContext, CompletableFuture<Reply>> logic;

    /// Serves all versions up to `maxVersion`.
    StubHandler(
            ApiKeys key,
            int maxVersion,
            Pipelining pipelining,
            BiFunction<ApiMessage, RequestContext, CompletableFuture<Reply>> logic) {
        super(key, 0, maxVersion, (data, _) -> wrap(data));
        requiresOnlyLogin();
        this.pipelining = pipelining;
        this.logic = logic;
    }

    private static AbstractResponse wrap(ApiMessage response) {
        return switch (response) {
            case FetchResponseData data -> FetchResponse.of(data);
            case HeartbeatResponseData data -> new HeartbeatResponse(data);
            case LeaveGroupResponseData data -> new LeaveGroupResponse(data);
            case ProduceResponseData data -> new ProduceResponse(data);
            case SyncGroupResponseData data -> new SyncGroupResponse(data);
            default -> throw new IllegalArgumentException("no stub responds with " + response.getClass());
        };
    }

    @Override
    public Pipelining pipelining() {
        return pipelining;
    }

    @Override
    protected CompletableFuture<Reply> handle(ApiMessage request, RequestContext context) {
        return logic.apply(request, context);
    }
}
