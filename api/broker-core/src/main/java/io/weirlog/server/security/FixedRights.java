package io.weirlog.server.security;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.wire.MirrorMark;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// The permissions that rules cannot change: super users may do everything, and only they may read internal topics.
/// The exception is `__delayed`, which a mirror must read ([#needsLiteralRule]).
///
/// @param superUsers the super users of this broker's configuration
/// @param hasAdminToken whether `auth.admin.token.file` is set
public record FixedRights(Set<String> superUsers, boolean hasAdminToken, Supplier<MetadataImage> metadata) {

    public enum Result {
        ALLOWED,
        DENIED,
        /// The rules decide.
        OPEN
    }

    public FixedRights {
        superUsers = Set.copyOf(superUsers);
    }

    /// A queue stores the identity that configured it, so a login by the admin token can be older than its removal.
    public boolean isSuper(ClientIdentity client) {
        return (hasAdminToken && client.hasAdminToken()) || isListed(client.principalName());
    }

    /// Returns whether an explanation shows the name as a super user. It must not be used to authorize a client. The
    /// name `admin` means the stored user if there is one, and otherwise the admin token.
    public boolean explainsAsSuper(String name) {
        return isListed(name) || meansAdminToken(name);
    }

    /// Returns why a name cannot get its first password or token. Only brokers ask, so a stored user stays usable, and
    /// the metadata's log, a restore and a mirror can still bring one.
    public Optional<String> newLoginProblem(String name, boolean byPassword) {
        if (byPassword && name.contains(":")) {
            return Optional.of(
                    "the name of a user with a password has no colon: HTTP and the console end the name there");
        }
        if (hasLogin(name)) {
            return Optional.empty();
        }
        if (!name.equals(name.strip())) {
            return Optional.of("the name of a user neither begins nor ends with a space");
        }
        if (name.equals(ClientIdentity.ANONYMOUS)) {
            return Optional.of("nobody can be called ANONYMOUS, which stands for the clients without a login");
        }
        return meansAdminToken(name) && !isListed(name)
                ? Optional.of("the name admin belongs to the admin token, and this user would be no super user:"
                        + " choose another name, or put admin into auth.super.users")
                : Optional.empty();
    }

    /// Returns whether the name has a password or a token.
    public boolean hasLogin(String name) {
        var access = metadata.get().access();
        return access.user(name).isPresent() || access.tokens(name).findAny().isPresent();
    }

    private boolean isListed(String name) {
        return isListed(superUsers, name);
    }

    /// A client without a login is no super user, whatever the configuration says.
    static boolean isListed(Set<String> superUsers, String name) {
        return superUsers.contains(name) && !name.equals(ClientIdentity.ANONYMOUS);
    }

    private boolean meansAdminToken(String name) {
        return hasAdminToken && name.equals(BrokerAuthenticator.ADMIN) && !hasLogin(name);
    }

    public Result verdict(boolean isSuper, Operation operation, ResourceType type, String name) {
        if (isSuper) {
            return Result.ALLOWED;
        }
        // Internal topics hold the data of all users.
        return type == ResourceType.TOPIC
                        && operation == Operation.READ
                        && InternalTopics.isInternal(name)
                        && !needsLiteralRule(operation, type, name)
                ? Result.DENIED
                : Result.OPEN;
    }

    /// Returns whether the operation concerns the content of a mirror's state, for which a rule alone is not enough.
    static boolean isMirrorState(Operation operation, ResourceType type, String name) {
        return type == ResourceType.TOPIC
                && name.equals(MirrorMark.STATE_TOPIC)
                && operation != Operation.DESCRIBE
                && operation != Operation.DESCRIBE_CONFIGS;
    }

    /// Returns whether rules decide, but only one that names the resource literally can allow the operation.
    public static boolean needsLiteralRule(Operation operation, ResourceType type, String name) {
        return type == ResourceType.TOPIC && operation == Operation.READ && name.equals(InternalTopics.DELAYED);
    }
}
