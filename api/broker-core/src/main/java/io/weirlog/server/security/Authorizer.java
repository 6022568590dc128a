package io.weirlog.server.security;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.v1.Problem;
import java.util.Optional;

/// Decides whether a client may do something. It is cheap enough to call for each batch. Thread-safe.
///
/// The `allows` methods count and record refusals. With `auth.mode=observe` they record them too, but return true.
public interface Authorizer {
    /// `auth.mode=off`: everybody may do everything.
    Authorizer OPEN = new Authorizer() {
        @Override
        public boolean isOn() {
            return false;
        }

        @Override
        public boolean allows(ClientIdentity client, Operation operation, ResourceType type, String name) {
            return true;
        }

        @Override
        public boolean allowsAny(ClientIdentity client, Operation operation, ResourceType type) {
            return true;
        }

        @Override
        public boolean allowsEvery(ClientIdentity client, Operation operation, ResourceType type, String prefix) {
            return true;
        }

        @Override
        public boolean permits(ClientIdentity client, Operation operation, ResourceType type, String name) {
            return true;
        }

        @Override
        public boolean sees(ClientIdentity client, ResourceType type, String name) {
            return true;
        }
    };

    /// False with `auth.mode=off` only.
    boolean isOn();

    /// True with `auth.mode=on` only.
    default boolean enforces() {
        return false;
    }

    /// @param name the resource's name. It need not exist: the result must not reveal its existence to an unauthorized
    ///     client.
    boolean allows(ClientIdentity client, Operation operation, ResourceType type, String name);

    /// Whether there is a name for which the operation is allowed, as for Kafka's idempotent producers (KIP-679).
    boolean allowsAny(ClientIdentity client, Operation operation, ResourceType type);

    /// Whether the operation is allowed for every name that begins with `prefix`: for subscriptions by pattern.
    boolean allowsEvery(ClientIdentity client, Operation operation, ResourceType type, String prefix);

    /// Decides like [#allowsEvery]. An authorizer that records refusals overrides it to record none.
    default boolean permitsEvery(ClientIdentity client, Operation operation, ResourceType type, String prefix) {
        return allowsEvery(client, operation, type, prefix);
    }

    /// As [#allows], where one of two rights is enough. A refusal names the first.
    default boolean allowsEither(
            ClientIdentity client, RequiredPermission.Right first, RequiredPermission.Right second) {
        return permits(client, second.operation(), second.type(), second.name())
                || allows(client, first.operation(), first.type(), first.name());
    }

    /// Decides like [#allows], but records no refusal. Used to report a client's permissions to it.
    boolean permits(ClientIdentity client, Operation operation, ResourceType type, String name);

    /// Returns an error, and records the refusal, if the producer id belongs to another owner ([ProducerOwners]).
    default Optional<Problem> producerRefusal(ClientIdentity client, long producerId, boolean inTransaction) {
        return Optional.empty();
    }

    /// Returns an error, and records the refusal, if the client may not write under this `producer.client_id`.
    default Optional<Problem> producerNameRefusal(ClientIdentity client, String name) {
        return Optional.empty();
    }

    /// Records a successful login.
    ///
    /// @param client the client's identity after the login; nothing is recorded unless it is a user
    default void loggedIn(ClientIdentity client) {}

    /// Records a login that was refused, for ports whose clients log in by an exchange.
    default void refused(ClientIdentity client, LoginRefused why) {}

    /// Records a request that needs a login and has none.
    ///
    /// @param ofPort the mode of the client's port, which may be stricter than the node's
    default void missingLogin(ClientIdentity client, AuthMode ofPort) {}

    /// Records a change that no gRPC call has made.
    ///
    /// @param call the gRPC method that makes the same change
    /// @param request the change as that method's request
    default void changed(ClientIdentity client, String call, Message request, Status outcome) {}

    /// As [#changed], for a change that programs repeat all day: once a minute for each client, subject and outcome.
    default void changedRoutinely(
            ClientIdentity client, String call, String subject, Message request, Status outcome) {}

    /// Whether the client may know that the resource exists. Used to filter listings, so it records nothing.
    boolean sees(ClientIdentity client, ResourceType type, String name);
}
