package io.weirlog.metadata.access;

import java.util.List;

/// One change of users, tokens, roles, rules or quotas. Events carry complete new values.
public sealed interface AccessEvent {
    /// The user is new, or has other credentials.
    record UserChanged(UserCredentials user) implements AccessEvent {}

    /// The user loses the password, if there was one, and all granted roles.
    record UserDeleted(String user) implements AccessEvent {}

    record TokenCreated(AccessToken token) implements AccessEvent {}

    record TokenRevoked(String id) implements AccessEvent {}

    /// @param removed rules that existed before this event
    /// @param added rules that did not exist before it
    record RulesChanged(List<AccessRule> removed, List<AccessRule> added) implements AccessEvent {
        public RulesChanged {
            removed = List.copyOf(removed);
            added = List.copyOf(added);
        }
    }

    record RoleCreated(String role) implements AccessEvent {}

    /// The role's rules and grants are deleted too. Listing them could make the event too large.
    record RoleDeleted(String role) implements AccessEvent {}

    record RoleGranted(RoleGrant grant) implements AccessEvent {}

    record RoleRevoked(RoleGrant grant) implements AccessEvent {}

    /// The quota is new, or its limits have changed.
    record QuotaChanged(Quota quota) implements AccessEvent {}

    record QuotaDeleted(QuotaEntity entity) implements AccessEvent {}

    /// The quota is new, or has other limits or another owner.
    record CapacityQuotaChanged(CapacityQuota quota) implements AccessEvent {}

    record CapacityQuotaDeleted(CapacitySubject subject) implements AccessEvent {}

    /// See [Sharing]. A mark that is in both lists stays.
    record SharingChanged(long imports, List<Long> removed, List<Long> added) implements AccessEvent {
        public SharingChanged {
            removed = List.copyOf(removed);
            added = List.copyOf(added);
        }
    }
}
