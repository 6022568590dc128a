package io.weirlog.metadata.command;

import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacitySubject;
import io.weirlog.metadata.access.QuotaEntity;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.RoleGrant;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.access.SessionKey;
import io.weirlog.metadata.access.UserCredentials;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A change of users, tokens, roles, rules or quotas, carried by [MetadataCommand.AlterAccess].
public sealed interface AccessRequest {
    /// Changes a user's credentials. A user exists as long as it has at least one credential.
    ///
    /// @param expected whether the user may be new
    /// @param set the credentials to add or replace
    /// @param delete the mechanisms whose credentials to delete; absent ones are ignored
    record AlterUser(
            String user, Expected expected, Map<ScramMechanism, ScramCredential> set, Set<ScramMechanism> delete)
            implements AccessRequest {
        public AlterUser {
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            delete = Collections.unmodifiableSet(new TreeSet<>(delete));
        }
    }

    /// The precondition of a change: none, that the user does not exist, or that it exists.
    enum Expected {
        ANYTHING,
        NOTHING,
        SOMETHING
    }

    /// Deletes the user's password and tokens, and revokes its roles. Rules and quotas are kept.
    record DeleteUser(String user) implements AccessRequest {}

    record CreateToken(AccessToken token) implements AccessRequest {}

    record RevokeToken(String id) implements AccessRequest {}

    /// Removes and adds rules atomically.
    ///
    /// @param remove absent rules are ignored; at most `MetadataLimits.RULES_PER_COMMAND_MAX` together with `add`
    /// @param add existing rules are ignored
    record AlterRules(List<AccessRule> remove, List<AccessRule> add) implements AccessRequest {
        public AlterRules {
            remove = List.copyOf(remove);
            add = List.copyOf(add);
        }
    }

    record CreateRole(String role) implements AccessRequest {}

    /// Deletes the role's rules and grants too.
    record DeleteRole(String role) implements AccessRequest {}

    /// Does nothing if the user has the role.
    record GrantRole(RoleGrant grant) implements AccessRequest {}

    /// Does nothing if the user does not have the role.
    record RevokeRole(RoleGrant grant) implements AccessRequest {}

    /// A user replaces their own credentials.
    ///
    /// @param loginKey a stored key of the password that the user has logged in with. The request is refused if
    ///     that password was changed meanwhile, so a delayed request cannot undo an administrator's reset.
    record ChangeOwnPassword(UserCredentials user, SecretBytes loginKey) implements AccessRequest {}

    /// @param token a self-issued token
    /// @param loginKey as in [ChangeOwnPassword]
    record CreateOwnToken(AccessToken token, SecretBytes loginKey) implements AccessRequest {}

    /// Does nothing if the password has a key, because tokens may already be signed with that one.
    ///
    /// @param loginKey the stored key of the credential that gets the key
    record AddSessionKey(String user, SecretBytes loginKey, SessionKey key) implements AccessRequest {}

    /// The token of another user counts as unknown.
    record RevokeOwnToken(String user, String id) implements AccessRequest {}

    /// Changes some of an entity's limits; the others stay.
    record AlterQuota(QuotaEntity entity, Map<QuotaKey, Double> set, Set<QuotaKey> delete) implements AccessRequest {
        public AlterQuota {
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            delete = Collections.unmodifiableSet(new TreeSet<>(delete));
        }
    }

    /// A mirror makes some changes in a standby, all or none.
    ///
    /// @param imports the number that the standby's `Sharing` must have
    /// @param unshared the marks to remove
    /// @param shared the marks to add
    record Follow(long imports, List<AccessRequest> changes, List<Long> unshared, List<Long> shared)
            implements AccessRequest {
        public Follow {
            changes = List.copyOf(changes);
            unshared = List.copyOf(unshared);
            shared = List.copyOf(shared);
        }
    }

    /// Changes some of a subject's limits; the others stay.
    ///
    /// @param owner the new owner, or empty to keep the current one
    record AlterCapacityQuota(
            CapacitySubject subject, Map<CapacityKey, Long> set, Set<CapacityKey> delete, Optional<String> owner)
            implements AccessRequest {
        public AlterCapacityQuota {
            set = Collections.unmodifiableMap(new TreeMap<>(set));
            delete = Collections.unmodifiableSet(new TreeSet<>(delete));
        }
    }
}
