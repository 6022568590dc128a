package io.weirlog.kafka.migrate;

import io.weirlog.v1.AclRule;
import io.weirlog.v1.QuotaSubject;
import java.util.List;
import java.util.Optional;

/// The ACLs, quotas and users of a Kafka cluster, each in a fixed order.
///
/// @param users the users who have a password in Kafka
/// @param notes for the operator, about the cluster as a whole
public record SourceAccess(
        List<Entry<AclRule>> acls, List<Entry<Limit>> limits, List<String> users, List<String> notes) {
    public SourceAccess {
        acls = List.copyOf(acls);
        limits = List.copyOf(limits);
        users = List.copyOf(users);
        notes = List.copyOf(notes);
    }

    /// One ACL or one limit. It has a counterpart, a problem, or both.
    ///
    /// @param text in Kafka's terms
    /// @param counterpart the equivalent in Weirlog's gRPC API; empty if there is none
    /// @param problem why it must not be moved; empty if it may
    public record Entry<T>(String text, Optional<T> counterpart, Optional<String> problem) {
        static <T> Entry<T> impossible(String text, String problem) {
            return new Entry<>(text, Optional.empty(), Optional.of(problem));
        }
    }

    /// One key of a quota, with the name and the unit of Weirlog's contract.
    public record Limit(QuotaSubject subject, String key, double value) {}
}
