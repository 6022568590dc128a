package io.weirlog.kafka.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.security.Authorizer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.junit.jupiter.api.Test;

/// A mistake in a handler's permissions stops the port from opening.
class HandlerRegistryTest {
    @Test
    void aHandlerWithoutPermissionsIsRejected() {
        var failure = assertThrows(IllegalStateException.class, () -> register(new Handler(0)));
        assertEquals("the handler of DescribeGroups declares no permission", failure.getMessage());
    }

    @Test
    void aSecondCheckOfItemsDoesNotReplaceTheFirst() {
        register(new Handler(1));
        assertThrows(IllegalStateException.class, () -> register(new Handler(2)));
    }

    private static void register(Handler handler) {
        var _ = new HandlerRegistry(
                List.of(handler),
                new HandlerRegistry.Identity("cluster", 1),
                () -> MetadataImage.EMPTY,
                Authorizer.OPEN,
                AuthMode.ON);
    }

    private static final class Handler extends ApiHandler<DescribeGroupsRequestData, DescribeGroupsResponseData> {
        Handler(int itemChecks) {
            super(ApiKeys.DESCRIBE_GROUPS, 0, 0, (data, _) -> new DescribeGroupsResponse(data));
            for (var i = 0; i < itemChecks; i++) {
                requiresForEach(
                        Operation.DESCRIBE,
                        ResourceType.GROUP,
                        DescribeGroupsRequestData::groups,
                        group -> group,
                        DescribeGroupsResponseData::groups,
                        (group, error) -> new DescribedGroup().setGroupId(group).setErrorCode(error));
            }
        }

        @Override
        protected CompletableFuture<Reply> handle(DescribeGroupsRequestData request, RequestContext context) {
            return Reply.now(new DescribeGroupsResponseData());
        }
    }
}
