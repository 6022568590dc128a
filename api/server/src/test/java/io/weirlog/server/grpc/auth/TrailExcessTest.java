package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_ALTER;
import static io.weirlog.v1.AclOperation.ACL_OPERATION_READ;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.weirlog.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.security.CapturedTrail;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.CreateRoleRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class TrailExcessTest {
    @Test
    void oneUsersChangesCannotFillTheMainFile(@TempDir Path folder) throws Exception {
        try (var trail = CapturedTrail.open();
                var node = new Callers(Callers.setup(folder, "on").start())) {
            node.allow(Callers.rule("busy", ACL_OPERATION_ALTER, ACL_RESOURCE_TYPE_CLUSTER, "cluster"));
            var busy = AccessServiceGrpc.newBlockingStub(node.as("busy"));
            var request = AlterRulesRequest.newBuilder().setForce(true);
            for (int i = 0; i < 1_000; i++) {
                request.addRemove(Callers.rule(
                        "u".repeat(200), ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, "t".repeat(200) + i));
            }
            for (int i = 0; i < 45; i++) {
                var other = Callers.rule("user-" + i, ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, "other");
                busy.alterRules(request.setRemove(0, other).build());
            }
            await(() -> trail.containing("t999").size() == 45);
            assertTrue(trail.mainChars() < 18_000_000, () -> trail.mainChars() + " characters");
            busy.createRole(CreateRoleRequest.newBuilder().setName("of-busy").build());
            node.access()
                    .createRole(
                            CreateRoleRequest.newBuilder().setName("of-admin").build());
            await(() -> events(trail, "of-busy").equals(List.of("excess", "change")));
            await(() -> events(trail, "of-admin").equals(List.of("change")));
        }
    }

    private static List<String> events(CapturedTrail trail, String text) {
        return trail.parsed(text).stream()
                .map(line -> line.get("event").getAsString())
                .toList();
    }
}
