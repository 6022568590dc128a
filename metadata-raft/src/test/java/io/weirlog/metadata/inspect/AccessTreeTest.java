package io.weirlog.metadata.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.metadata.Commands;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AccessTreeTest {
    private static final SecretBytes SECRET = secret(32);

    private static SecretBytes secret(int length) {
        var bytes = new byte[length];
        Arrays.fill(bytes, (byte) 0x77);
        return SecretBytes.of(bytes);
    }

    private static final List<AccessRequest> REQUESTS = List.of(
            new AccessRequest.AlterUser(
                    "ann",
                    AccessRequest.Expected.NOTHING,
                    Map.of(ScramMechanism.SCRAM_SHA_256, new ScramCredential(SECRET, 4_096, SECRET, SECRET)),
                    Set.of()),
            new AccessRequest.CreateToken(new AccessToken("ci", SECRET, Instant.EPOCH, "builds")),
            new AccessRequest.AlterRules(
                    List.of(),
                    List.of(new AccessRule(
                            new ResourcePattern(ResourceType.TOPIC, "orders-", true),
                            "ann",
                            HostPattern.parse("10.0.0.0/8"),
                            Operation.READ,
                            true))),
            new AccessRequest.AlterQuota(
                    new QuotaEntity(Optional.of(new QuotaEntity.Name.Default()), Optional.empty()),
                    Map.of(QuotaKey.REQUESTS_PER_SECOND, 5.0),
                    Set.of()));

    @Test
    void everythingIsShownButWhatMustStaySecret() {
        var state = MetadataMachine.apply(
                        MetadataState.EMPTY, 1, new MetadataCommand.FinalizeFeatureLevel(Commands.request(), 2))
                .state();
        for (var request : REQUESTS) {
            var command = new MetadataCommand.AlterAccess(Commands.request(), request);
            // As `metadata dump` shows it.
            assertFalse(command.toString().contains("119, 119"), command::toString);
            state = MetadataMachine.apply(state, state.index() + 1, command).state();
        }
        var tree = MetadataTree.of(state.index(), MetadataImage.of(state));
        assertEquals("[{name=ann, mechanisms=[scram_sha_256]}]", String.valueOf(tree.get("users")));
        assertEquals(
                "[{id=7777777777777777, user=ci, expires_at=1970-01-01T00:00:00Z, description=builds}]",
                String.valueOf(tree.get("tokens")));
        assertEquals(
                "[{principal=ann, allow=true, operation=read, resource_type=topic, resource=orders-, prefix=true,"
                        + " host=10.0.0.0/8}]",
                String.valueOf(tree.get("rules")));
        assertEquals("[{default_user=true, requests_per_second=5.0}]", String.valueOf(tree.get("quotas")));
    }
}
