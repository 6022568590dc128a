package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.SomeRequests.openConsume;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.weirlog.fixture.Callbacks;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitResult;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.GroupSubscription;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The user who logs in is the one whom the coordinator charges, in calls and in streams.
@Tag("slow")
@Timeout(180)
class GroupSharesTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 2;

    private static CommitResult commit(Channel user, String group, int noteChars) {
        var offset = OffsetCommit.newBuilder().setTopic(TOPIC).setNote("n".repeat(noteChars));
        return GroupsServiceGrpc.newBlockingStub(user)
                .commitOffsets(CommitOffsetsRequest.newBuilder()
                        .setGroupId(group)
                        .addOffsets(offset)
                        .build())
                .getResults(0);
    }

    /// The message with which a stream of the group ends; empty text if it is served.
    private static String refusalOfStream(Channel user, String group) {
        var outcome = new CompletableFuture<String>();
        var stream = ConsumerServiceGrpc.newStub(user)
                .consume(new Callbacks<>(
                        response -> {
                            if (response.hasAssigned()) {
                                outcome.complete("");
                            }
                        },
                        failure ->
                                outcome.complete(Problems.fromThrowable(failure).getMessage()),
                        () -> outcome.complete("the stream has ended")));
        var subscription = GroupSubscription.newBuilder().setGroupId(group).addTopics(TOPIC);
        stream.onNext(openConsume(ConsumeInitial.newBuilder().setGroup(subscription)));
        var message = outcome.join();
        stream.onCompleted();
        return message;
    }

    /// Commits under new group ids until one is refused, and returns that id.
    private static String fill(Channel user, String prefix, int noteChars) {
        for (int i = 0; i < 1_000; i++) {
            var result = commit(user, prefix + i, noteChars);
            if (result.hasProblem()) {
                assertTrue(result.getProblem().getMessage().startsWith("user 'shop' holds"), result::toString);
                return prefix + i;
            }
        }
        throw new AssertionError("nothing is refused");
    }

    @Test
    void aUserWhoseShareIsFullIsRefusedByNameAndOthersWork(@TempDir Path folder) throws Exception {
        var setup = Callers.setup(folder, "on").with(RequestKeys.COORDINATOR_MEMORY_BYTES, "1MiB");
        try (var node = new Callers(setup.start())) {
            var _ = AdminServiceGrpc.newBlockingStub(node.admin()).createTopic(topicRequest(TOPIC, PARTITIONS));
            for (var type : List.of(AclResourceType.ACL_RESOURCE_TYPE_TOPIC, AclResourceType.ACL_RESOURCE_TYPE_GROUP)) {
                node.allow(
                        Callers.rule("shop", AclOperation.ACL_OPERATION_READ, type, "*"),
                        Callers.rule("bank", AclOperation.ACL_OPERATION_READ, type, "*"));
            }
            var shop = node.as("shop");
            var _ = fill(shop, "large-", 4_096);
            var refused = fill(shop, "small-", 0);
            var message = refusalOfStream(shop, refused);
            assertTrue(message.contains("user 'shop' holds"), message);

            var bank = node.as("bank");
            assertFalse(commit(bank, refused, 0).hasProblem());
            assertEquals("", refusalOfStream(bank, refused));
        }
    }
}
