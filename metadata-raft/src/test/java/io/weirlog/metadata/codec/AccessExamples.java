package io.weirlog.metadata.codec;

import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.SessionKey;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// One of each kind of change of users, tokens, rules and quotas.
final class AccessExamples {
    private static final ScramCredential CREDENTIAL = new ScramCredential(secret(1), 4_096, secret(2), secret(3));
    private static final AccessToken TOKEN =
            new AccessToken("ann", secret(1, 2, 3, 4, 5, 6, 7, 8, 9), Instant.ofEpochMilli(300), "ci");
    private static final AccessRule ALLOW = new AccessRule(
            new ResourcePattern(ResourceType.TOPIC, "t", true), "ann", HostPattern.ANY, Operation.READ, true);
    private static final AccessRule DENY =
            new AccessRule(ResourcePattern.CLUSTER, "*", HostPattern.parse("10.0.0.0/8"), Operation.ALL, false);
    private static final RoleGrant GRANT = new RoleGrant("ops", "ann");
    private static final QuotaEntity ENTITY =
            new QuotaEntity(Optional.of(new QuotaEntity.Name.Default()), Optional.of(new QuotaEntity.Name.Named("c")));

    private AccessExamples() {}

    /// With their bytes behind the command's request id.
    static Map<AccessRequest, String> requests() {
        var golden = new LinkedHashMap<AccessRequest, String>();
        golden.put(
                new AccessRequest.AlterUser(
                        "ann",
                        AccessRequest.Expected.NOTHING,
                        Map.of(ScramMechanism.SCRAM_SHA_256, CREDENTIAL),
                        Set.of(ScramMechanism.SCRAM_SHA_512)),
                "b2011c0a1a0a03616e6e10021a0e08011201011880202201022a0103220102");
        golden.put(new AccessRequest.DeleteUser("ann"), "b201051203616e6e");
        golden.put(new AccessRequest.CreateToken(TOKEN), "b201191a170a03616e6e120901020304050607080918ac0222026369");
        golden.put(new AccessRequest.RevokeToken("id"), "b2010422026964");
        golden.put(
                new AccessRequest.AlterRules(List.of(ALLOW), List.of(DENY)),
                "b201302a2e0a10080112017418012203616e6e30023801121a08031207636c757374657222012a2a080a040a00000010083001");
        golden.put(new AccessRequest.CreateRole("ops"), "b201055a036f7073");
        golden.put(new AccessRequest.DeleteRole("ops"), "b2010562036f7073");
        golden.put(new AccessRequest.GrantRole(GRANT), "b2010c6a0a0a036f70731203616e6e");
        golden.put(new AccessRequest.RevokeRole(GRANT), "b2010c720a0a036f70731203616e6e");
        golden.put(
                new AccessRequest.AlterRules(List.of(), List.of(ALLOW.forRole("ops"))),
                "b201162a1412120801120174180122036f7073300238014001");
        golden.put(
                new AccessRequest.ChangeOwnPassword(
                        new UserCredentials("ann", Map.of(ScramMechanism.SCRAM_SHA_256, CREDENTIAL)), secret(7)),
                "b2011c7a1a0a150a03616e6e120e08011201011880202201022a0103120107");
        golden.put(
                new AccessRequest.CreateOwnToken(
                        new AccessToken("ann", TOKEN.sha256(), TOKEN.expiresAt(), "ci", true), secret(7)),
                "b2012182011e0a190a03616e6e120901020304050607080918ac02220263692801120107");
        golden.put(new AccessRequest.RevokeOwnToken("ann", "id"), "b2010c8a01090a03616e6e12026964");
        golden.put(
                new AccessRequest.AlterQuota(
                        ENTITY, Map.of(QuotaKey.REQUESTS_PER_SECOND, 1.5), Set.of(QuotaKey.BYTES_READ_PER_SECOND)),
                "b2011b32190a070a0012030a0163120b080311000000000000f83f1a0102");
        golden.put(
                new AccessRequest.AlterCapacityQuota(
                        new CapacitySubject.Topics("t"),
                        Map.of(CapacityKey.PARTITIONS, 5L),
                        Set.of(CapacityKey.STORED_BYTES),
                        Optional.of("a")),
                "b20114a201110a031a01741204080210051a0103220161");
        golden.put(
                new AccessRequest.AddSessionKey("ann", secret(7), new SessionKey(secret(1), secret(2))),
                "b20113f201100a03616e6e1201071a060a0101120102");
        golden.put(
                new AccessRequest.Follow(3, List.of(new AccessRequest.RevokeToken("id")), List.of(1L), List.of(2L)),
                "b20121fa011e0a042202696412160803120801000000000000001a080200000000000000");
        return golden;
    }

    static List<AccessEvent> events() {
        return List.of(
                new AccessEvent.UserChanged(
                        new UserCredentials("ann", Map.of(ScramMechanism.SCRAM_SHA_512, CREDENTIAL))),
                new AccessEvent.UserChanged(new UserCredentials(
                        "ann",
                        Map.of(
                                ScramMechanism.SCRAM_SHA_256,
                                new ScramCredential(
                                        secret(1),
                                        4_096,
                                        secret(2),
                                        secret(3),
                                        Optional.of(Instant.EPOCH),
                                        Optional.of(new SessionKey(secret(4), secret(5))))))),
                new AccessEvent.UserDeleted("ann"),
                new AccessEvent.TokenCreated(TOKEN),
                new AccessEvent.TokenRevoked(TOKEN.id()),
                new AccessEvent.RulesChanged(List.of(DENY), List.of(ALLOW)),
                new AccessEvent.SharingChanged(3, List.of(1L), List.of(-2L)),
                new AccessEvent.RoleCreated("ops"),
                new AccessEvent.RoleGranted(GRANT),
                new AccessEvent.RoleRevoked(GRANT),
                new AccessEvent.RoleDeleted("ops"),
                new AccessEvent.QuotaChanged(new Quota(ENTITY, Map.of(QuotaKey.BYTES_READ_PER_SECOND, 5.0))),
                new AccessEvent.QuotaDeleted(ENTITY),
                new AccessEvent.CapacityQuotaChanged(new CapacityQuota(
                        new CapacitySubject.Topics(""), Map.of(CapacityKey.STORED_BYTES, 7L), Optional.of("ann"))),
                new AccessEvent.CapacityQuotaDeleted(new CapacitySubject.DefaultUser()));
    }

    private static SecretBytes secret(int... values) {
        var bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return SecretBytes.of(bytes);
    }
}
