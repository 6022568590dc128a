package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.SessionKey;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SelfServiceChangesTest {
    private static final SecretBytes OLD = secret(1, 32);
    private static final SecretBytes NEW = secret(2, 32);

    private final Cluster cluster = new Cluster();

    private AccessImage access() {
        return cluster.state().access();
    }

    private static SecretBytes secret(int number, int length) {
        return SecretBytes.of(ByteBuffer.allocate(length).putInt(number).array());
    }

    private static Map<ScramMechanism, ScramCredential> password(SecretBytes key) {
        var mechanism = key.length() == 32 ? ScramMechanism.SCRAM_SHA_256 : ScramMechanism.SCRAM_SHA_512;
        return Map.of(mechanism, new ScramCredential(key, 4_096, key, key));
    }

    private static AccessRequest reset(String user, SecretBytes key) {
        return new AccessRequest.AlterUser(user, AccessRequest.Expected.ANYTHING, password(key), Set.of());
    }

    private static AccessToken token(int number, String user, boolean selfIssued) {
        return new AccessToken(user, secret(number, 32), Instant.EPOCH, "", selfIssued);
    }

    private static AccessRequest ownToken(int number, String user) {
        return new AccessRequest.CreateOwnToken(token(number, user, true), OLD);
    }

    private static AccessRequest ownPassword(String user) {
        return new AccessRequest.ChangeOwnPassword(new UserCredentials(user, password(NEW)), OLD);
    }

    @Test
    void olderVotersAreNotAskedForIt() {
        cluster.raiseLevel(2);
        cluster.acceptAccess(reset("ann", OLD));
        cluster.refuseAccess(RejectReason.UNSUPPORTED_FEATURE_LEVEL, ownPassword("ann"));
        cluster.refuseAccess(RejectReason.UNSUPPORTED_FEATURE_LEVEL, ownToken(1, "ann"));
        cluster.refuseAccess(RejectReason.UNSUPPORTED_FEATURE_LEVEL, new AccessRequest.RevokeOwnToken("ann", "id"));
    }

    @Test
    void aNewPasswordReplacesAllMechanismsAndEndsSelfIssuedTokens() {
        cluster.raiseLevel(3);
        cluster.acceptAccess(reset("ann", OLD), reset("ann", secret(1, 64)), reset("bob", OLD));
        cluster.acceptAccess(
                ownToken(1, "ann"), new AccessRequest.CreateToken(token(2, "ann", false)), ownToken(3, "bob"));
        cluster.acceptAccess(ownPassword("ann"));
        assertEquals(password(NEW), access().user("ann").orElseThrow().credentials());
        assertEquals(List.of(token(2, "ann", false), token(3, "bob", true)), List.copyOf(access().tokens()));
        cluster.acceptAccess(reset("bob", NEW));
        assertEquals(List.of(token(2, "ann", false)), List.copyOf(access().tokens()));
    }

    @Test
    void aDelayedRequestDoesNotUndoAReset() {
        cluster.raiseLevel(3);
        cluster.acceptAccess(reset("ann", OLD), reset("ann", secret(3, 32)));
        cluster.refuseAccess(RejectReason.STALE_PASSWORD, ownPassword("ann"));
        cluster.refuseAccess(RejectReason.STALE_PASSWORD, ownToken(1, "ann"));
        cluster.refuseAccess(RejectReason.STALE_PASSWORD, ownPassword("nobody"));
    }

    @Test
    void theTokenOfAnotherUserCountsAsUnknown() {
        cluster.raiseLevel(3);
        var token = token(1, "bob", false);
        cluster.acceptAccess(new AccessRequest.CreateToken(token));
        cluster.refuseAccess(RejectReason.TOKEN_NOT_FOUND, new AccessRequest.RevokeOwnToken("ann", token.id()));
        cluster.acceptAccess(new AccessRequest.RevokeOwnToken("bob", token.id()));
        assertEquals(0, access().tokens().size());
    }

    @Test
    void oneUserHasOnlyAFewPlaces() {
        cluster.raiseLevel(3);
        cluster.acceptAccess(reset("ann", OLD), reset("bob", OLD));
        for (int i = 0; i < MetadataLimits.OWN_TOKENS_PER_USER_MAX; i++) {
            cluster.acceptAccess(ownToken(i, "ann"));
        }
        cluster.refuseAccess(RejectReason.ACCESS_LIMIT_REACHED, ownToken(100, "ann"));
        cluster.acceptAccess(ownToken(100, "bob"), new AccessRequest.CreateToken(token(101, "ann", false)));
    }

    @Test
    void allUsersTogetherLeavePlacesForAdministrators() {
        cluster.raiseLevel(3);
        cluster.acceptAccess(reset("ann", OLD));
        var state = cluster.state();
        for (int i = 1; i <= MetadataLimits.TOKENS_FOR_USERS_MAX; i++) {
            state = state.evolve(
                    new MetadataEvent.AccessChanged(new AccessEvent.TokenCreated(token(i, "u" + i, true))));
        }
        var own = AccessChanges.alter(state, ownToken(0, "ann"));
        assertEquals(RejectReason.ACCESS_LIMIT_REACHED, ((MetadataReply.Rejected) own.reply()).reason());
        var given = new AccessRequest.CreateToken(token(0, "ann", false));
        assertEquals(1, AccessChanges.alter(state, given).events().size());
    }

    @Test
    void timesAndSessionKeysNeedTheirLevelAndLastAsLongAsThePassword() {
        var key = new SessionKey(OLD, OLD);
        var detailed = Map.of(
                ScramMechanism.SCRAM_SHA_256,
                new ScramCredential(OLD, 4_096, OLD, OLD, Optional.of(Instant.EPOCH), Optional.of(key)));
        cluster.raiseLevel(3);
        cluster.acceptAccess(
                new AccessRequest.AlterUser("ann", AccessRequest.Expected.NOTHING, detailed, Set.of()),
                ownToken(1, "ann"));
        var plain = new UserCredentials("ann", password(OLD));
        assertEquals(plain, access().user("ann").orElseThrow());
        var add = new AccessRequest.AddSessionKey("ann", OLD, key);
        cluster.refuseAccess(RejectReason.UNSUPPORTED_FEATURE_LEVEL, add);
        cluster.raiseLevel(4);
        cluster.acceptAccess(
                add, new AccessRequest.AddSessionKey("ann", OLD, new SessionKey(NEW, NEW)), reset("ann", OLD));
        assertEquals(plain.map(one -> one.with(key)), access().user("ann").orElseThrow());
        assertEquals(1, access().tokens().size());
        cluster.acceptAccess(reset("ann", NEW));
        cluster.refuseAccess(RejectReason.STALE_PASSWORD, add);
        assertEquals(password(NEW), access().user("ann").orElseThrow().credentials());
    }
}
