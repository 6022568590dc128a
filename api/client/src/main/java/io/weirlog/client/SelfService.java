package io.weirlog.client;

import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.ChangeOwnPasswordRequest;
import io.weirlog.v1.CreateOwnTokenRequest;
import io.weirlog.v1.ListOwnTokensRequest;
import io.weirlog.v1.RevokeOwnTokenRequest;
import io.weirlog.v1.WhoAmIRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Manages the password and tokens of the user who has logged in, without a right on the cluster.
/// Calls block and fail as those of [Access] do. Thread-safe.
public final class SelfService {
    private final UnaryCalls calls;
    private final MetadataCache metadata;
    private final Duration timeout;

    SelfService(UnaryCalls calls, MetadataCache metadata, Duration timeout) {
        this.calls = calls;
        this.metadata = metadata;
        this.timeout = timeout;
    }

    public Identity whoAmI() {
        var answer = calls.call(AccessServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), timeout);
        return new Identity(answer.getUser(), answer.getRolesList(), answer.getSuperUser());
    }

    /// Changes the password, ends all logins with the old one (even this client's), and revokes self-issued tokens.
    ///
    /// @param password not kept; clear it afterwards
    /// @throws WeirlogException `NOT_ALLOWED` unless this client logs in by password
    public void changePassword(char[] password) {
        var request = ChangeOwnPasswordRequest.newBuilder()
                .addAllVerifiers(PasswordHashes.of(password))
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(AccessServiceGrpc.getChangeOwnPasswordMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Makes a token that is valid until it expires, is revoked, or the password changes.
    ///
    /// @param lifetime at most 366 days
    /// @param description the token's purpose; may be empty
    /// @throws WeirlogException `NOT_ALLOWED` unless this client logs in by password
    public NewToken createToken(Duration lifetime, String description) {
        var text = TokenTexts.random();
        var request = CreateOwnTokenRequest.newBuilder()
                .setSha256(TokenTexts.sha256(text))
                .setLifetime(ToProto.duration(lifetime))
                .setDescription(description)
                .setRequestId(ToProto.newRequestId())
                .build();
        var answer = calls.call(AccessServiceGrpc.getCreateOwnTokenMethod(), request, timeout);
        metadata.saw(answer.getMetadataIndex());
        return new NewToken(text, AccessProtos.listing(answer.getToken()));
    }

    /// @param id see [TokenListing#id]
    /// @throws WeirlogException `UNKNOWN_TOKEN`, also for the token of another user
    public void revokeToken(String id) {
        var request = RevokeOwnTokenRequest.newBuilder()
                .setId(id)
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(AccessServiceGrpc.getRevokeOwnTokenMethod(), request, timeout)
                .getMetadataIndex());
    }

    /// Lists all tokens of this user, expired ones included.
    public List<TokenListing> listTokens() {
        var tokens = new ArrayList<TokenListing>();
        var request = ListOwnTokensRequest.getDefaultInstance();
        for (var page : calls.pages(AccessServiceGrpc.getListOwnTokensMethod(), request, timeout)) {
            page.getTokensList().forEach(token -> tokens.add(AccessProtos.listing(token)));
        }
        return tokens;
    }
}
