package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.Commands;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.SessionKey;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.command.MetadataCommand;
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

    private void accept(AccessRequest... requests) {
        for (var request : requests) {
            cluster.accepted(new MetadataCommand.AlterAccess(Commands.request(), request));
        }
    }

    private void refuse(RejectReason reason, AccessRequest request) {
        var refusal = cluster.rejection(new MetadataCommand.AlterAccess(Commands.request(), request));
        assertEquals(reason, refusal.reason(), refusal::message);
    }

    private void raiseLevel(int level) {
        cluster.accepted(new MetadataCommand.FinalizeFeatureLevel(Commands.request(), level));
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
        raiseLevel(2);
        accept(reset("ann", OLD));
        refuse(RejectReason.UNSUPPORTED_FEATURE_LEVEL, ownPassword("ann"));
        refuse(RejectReason.UNSUPPORTED_FEATURE_LEVEL, ownToken(1, "ann"));
        refuse(RejectReason.UNSUPPORTED_FEATURE_LEVEL, new AccessRequest.RevokeOwnToken("ann", "id"));
    }

    @Test
    void aNewPasswordReplacesAllMechanismsAndEndsSelfIssuedTokens() {
        raiseLevel(3);
        accept(reset("ann", OLD), reset("ann", secret(1, 64)), reset("bob", OLD));
        accept(ownToken(1, "ann"), new AccessRequest.CreateToken(token(2, "ann", false)), ownToken(3, "bob"));
        accept(ownPassword("ann"));
        assertEquals(password(NEW), access().user("ann").orElseThrow().credentials());
        assertEquals(List.of(token(2, "ann", false), token(3, "bob", true)), List.copyOf(access().tokens()));
        accept(reset("bob", NEW));
        assertEquals(List.of(token(2, "ann", false)), List.copyOf(access().tokens()));
    }

    @Test
    void aDelayedRequestDoesNotUndoAReset() {
        raiseLevel(3);
        accept(reset("ann", OLD), reset("ann", secret(3, 32)));
        refuse(RejectReason.STALE_PASSWORD, ownPassword("ann"));
        refuse(RejectReason.STALE_PASSWORD, ownToken(1, "ann"));
        refuse(RejectReason.STALE_PASSWORD, ownPassword("nobody"));
    }

    @Test
    void theTokenOfAnotherUserCountsAsUnknown() {
        raiseLevel(3);
        var token = token(1, "bob", false);
        accept(new AccessRequest.CreateToken(token));
        refuse(RejectReason.TOKEN_NOT_FOUND, new AccessRequest.RevokeOwnToken("ann", token.id()));
        accept(new AccessRequest.RevokeOwnToken("bob", token.id()));
        assertEquals(0, access().tokens().size());
    }

    @Test
    void oneUserHasOnlyAFewPlaces() {
        raiseLevel(3);
        accept(reset("ann", OLD), reset("bob", OLD));
        for (int i = 0; i < MetadataLimits.OWN_TOKENS_PER_USER_MAX; i++) {
            accept(ownToken(i, "ann"));
        }
        refuse(RejectReason.ACCESS_LIMIT_REACHED, ownToken(100, "ann"));
        accept(ownToken(100, "bob"), new AccessRequest.CreateToken(token(101, "ann", false)));
    }

    @Test
    void allUsersTogetherLeavePlacesForAdministrators() {
        raiseLevel(3);
        accept(reset("ann", OLD));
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
        raiseLevel(3);
        accept(
                new AccessRequest.AlterUser("ann", AccessRequest.Expected.NOTHING, detailed, Set.of()),
                ownToken(1, "ann"));
        var plain = new UserCredentials("ann", password(OLD));
        assertEquals(plain, access().user("ann").orElseThrow());
        var add = new AccessRequest.AddSessionKey("ann", OLD, key);
        refuse(RejectReason.UNSUPPORTED_FEATURE_LEVEL, add);
        raiseLevel(4);
        accept(add, new AccessRequest.AddSessionKey("ann", OLD, new SessionKey(NEW, NEW)), reset("ann", OLD));
        assertEquals(plain.map(one -> one.with(key)), access().user("ann").orElseThrow());
        assertEquals(1, access().tokens().size());
        accept(reset("ann", NEW));
        refuse(RejectReason.STALE_PASSWORD, add);
        assertEquals(password(NEW), access().user("ann").orElseThrow().credentials());
    }
}
