package io.weirlog.server.grpc.auth;

import static io.weirlog.server.fixture.SomeRequests.writeRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteResponse;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two users choose the same `request_id`.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(90)
class RequestIdsTest {
    private static final ByteString ID = ByteString.copyFromUtf8("order-0000000001");

    @TempDir
    private static Path folder;

    @AutoClose
    private Callers node;

    @BeforeAll
    void start() throws Exception {
        node = new Callers(Callers.setup(folder, "on").start());
    }

    private Channel owner(String name) {
        node.allow(Callers.rule(name, AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, name));
        return node.as(name);
    }

    private static WriteResponse write(Channel user, String topic, String value) {
        return TransactionServiceGrpc.newBlockingStub(user).write(writeRequest(ID, topic, value));
    }

    @Test
    void eachUsersWriteIsWrittenOnce() {
        for (var name : List.of("shop", "bank")) {
            var user = owner(name);
            AdminServiceGrpc.newBlockingStub(user)
                    .createTopic(CreateTopicRequest.newBuilder().setName(name).build());
            assertFalse(write(user, name, "first").getRepeated());
            assertTrue(write(user, name, "first").getRepeated());
            var reused = assertThrows(StatusRuntimeException.class, () -> write(user, name, "second"));
            assertEquals(
                    ErrorReason.ERROR_REASON_REQUEST_ID_REUSED,
                    Problems.fromThrowable(reused).getReason());
        }
    }

    @Test
    void eachUsersChangeOfTheMetadataIsMadeOnce() {
        for (var name : List.of("mail", "books")) {
            var admin = AdminServiceGrpc.newBlockingStub(owner(name));
            var request = CreateTopicRequest.newBuilder()
                    .setRequestId(ID)
                    .setName(name)
                    .build();
            var created = admin.createTopic(request).getTopic();
            assertEquals(name, created.getName());
            assertEquals(
                    created.getTopicId(), admin.createTopic(request).getTopic().getTopicId());
        }
    }
}
