package io.weirlog.kafka.admin;

import com.google.protobuf.ByteString;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.auth.RequestAuthorizer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.v1.AlterUserRequest;
import io.weirlog.v1.ChangeOwnPasswordRequest;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.PasswordVerifier;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/// Sets and deletes the passwords of users (KIP-554).
///
/// A request that replaces the password of one mechanism deletes that of the other: `weirlog user add` stores one
/// password for both, and the old one must stop working. A request that adds a mechanism keeps the other, because
/// Kafka's tools set one after the other.
public final class AlterUserScramCredentialsHandler
        extends BrokerHandler<AlterUserScramCredentialsRequestData, AlterUserScramCredentialsResponseData> {
    public AlterUserScramCredentialsHandler(ServedBroker broker) {
        super(
                broker,
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                0,
                0,
                (data, _) -> new AlterUserScramCredentialsResponse(data));
        declares(Operation.ALTER, ResourceType.CLUSTER);
    }

    @Override
    protected CompletableFuture<Reply> authorize(AlterUserScramCredentialsRequestData request, RequestContext context) {
        if (!isSelfService(request, context.authorizer())) {
            context.authorizer().require(Operation.ALTER, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
        }
        return handle(request, context);
    }

    /// Returns whether to treat the request as a password-authenticated client changing its own password. That always
    /// replaces all mechanisms, so a client with `ALTER` permission that only adds one takes the ordinary path.
    private boolean isSelfService(AlterUserScramCredentialsRequestData request, RequestAuthorizer authorizer) {
        if (!(authorizer.isOn()
                && authorizer.client().principal() instanceof ClientIdentity.Principal.User user
                && user.method() == LoginMethod.PASSWORD
                && request.deletions().isEmpty()
                && !request.upsertions().isEmpty()
                && request.upsertions().stream().allMatch(one -> one.name().equals(user.name())))) {
            return false;
        }
        return !authorizer.permits(Operation.ALTER, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME)
                || replaces(request.upsertions(), mechanismsOf(user.name()));
    }

    @Override
    protected CompletableFuture<Reply> handle(AlterUserScramCredentialsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, 0);
        var deleted = request.deletions().stream().collect(Collectors.groupingBy(ScramCredentialDeletion::name));
        var set = request.upsertions().stream().collect(Collectors.groupingBy(ScramCredentialUpsertion::name));
        var users = new HashSet<>(deleted.keySet());
        users.addAll(set.keySet());
        var changes = users.stream()
                .map(user -> new Change(user, deleted.getOrDefault(user, List.of()), set.getOrDefault(user, List.of())))
                .toList();
        var isOwn = isSelfService(request, context.authorizer());
        if (!isOwn) {
            topics.newest().join();
        }
        return Reply.now(new AlterUserScramCredentialsResponseData()
                .setResults(AdminCalls.each(
                        changes,
                        Change::user,
                        change -> {
                            if (isOwn) {
                                changeOwn(calls, change);
                            } else {
                                alter(calls, change);
                            }
                            return new AlterUserScramCredentialsResult()
                                    .setUser(change.user())
                                    .setErrorMessage(null);
                        },
                        (change, error) -> new AlterUserScramCredentialsResult()
                                .setUser(change.user())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()))));
    }

    private static ScramMechanism mechanism(byte code) {
        return switch (org.apache.kafka.clients.admin.ScramMechanism.fromType(code)) {
            case SCRAM_SHA_256 -> ScramMechanism.SCRAM_SHA_256;
            case SCRAM_SHA_512 -> ScramMechanism.SCRAM_SHA_512;
            case UNKNOWN -> throw Errors.UNSUPPORTED_SASL_MECHANISM.exception("the mechanism " + code + " is unknown");
        };
    }

    private record Change(String user, List<ScramCredentialDeletion> deleted, List<ScramCredentialUpsertion> set) {}

    private Set<ScramMechanism> mechanismsOf(String user) {
        return topics.image()
                .access()
                .user(user)
                .map(known -> known.credentials().keySet())
                .orElseGet(Set::of);
    }

    private static boolean replaces(List<ScramCredentialUpsertion> set, Set<ScramMechanism> present) {
        return present.stream()
                .map(mechanism -> org.apache.kafka.clients.admin.ScramMechanism.valueOf(mechanism.name())
                        .type())
                .anyMatch(code -> set.stream().anyMatch(upsertion -> upsertion.mechanism() == code));
    }

    private static void changeOwn(AdminCalls calls, Change change) {
        var request = ChangeOwnPasswordRequest.newBuilder().addAllVerifiers(verifiers(change.set(), Set.of()));
        calls.askAccess(service -> service.changeOwnPassword(request.build()));
    }

    private void alter(AdminCalls calls, Change change) {
        if (change.user().isEmpty()) {
            throw Errors.UNACCEPTABLE_CREDENTIAL.exception("the name of a user must not be empty");
        }
        var before = mechanismsOf(change.user());
        var kept = new TreeSet<>(before);
        var deleted = new HashSet<ScramMechanism>();
        for (var deletion : change.deleted()) {
            var mechanism = mechanism(deletion.mechanism());
            if (!kept.remove(mechanism)) {
                throw Errors.RESOURCE_NOT_FOUND.exception("Attempt to delete a user credential that does not exist: "
                        + "the user has no password for that mechanism, " + mechanism);
            }
            deleted.add(mechanism);
        }
        var verifiers = verifiers(change.set(), deleted);
        if (replaces(change.set(), before)) {
            kept.clear();
        }
        if (verifiers.isEmpty() && kept.isEmpty()) {
            calls.askAccess(service -> service.deleteUser(
                    DeleteUserRequest.newBuilder().setName(change.user()).build()));
        } else if (before.isEmpty()) {
            calls.askAccess(service -> service.createUser(CreateUserRequest.newBuilder()
                    .setName(change.user())
                    .addAllVerifiers(verifiers)
                    .build()));
        } else {
            // Sending the kept verifiers again could restore a password that was changed meanwhile.
            calls.askAccess(service -> service.alterUser(AlterUserRequest.newBuilder()
                    .setName(change.user())
                    .addAllVerifiers(verifiers)
                    .addAllKeptMechanisms(kept.stream()
                            .map(AlterUserScramCredentialsHandler::toProto)
                            .toList())
                    .build()));
        }
    }

    private static List<PasswordVerifier> verifiers(List<ScramCredentialUpsertion> set, Set<ScramMechanism> deleted) {
        var named = new HashSet<>(deleted);
        var verifiers = new ArrayList<PasswordVerifier>();
        for (var upsertion : set) {
            var mechanism = mechanism(upsertion.mechanism());
            if (!named.add(mechanism)) {
                throw Errors.DUPLICATE_RESOURCE.exception("the request names a mechanism more than once: " + mechanism);
            }
            verifiers.add(verifier(mechanism, upsertion));
        }
        return verifiers;
    }

    private static PasswordMechanism toProto(ScramMechanism mechanism) {
        return switch (mechanism) {
            case SCRAM_SHA_256 -> PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256;
            case SCRAM_SHA_512 -> PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_512;
        };
    }

    private static PasswordVerifier verifier(ScramMechanism mechanism, ScramCredentialUpsertion given) {
        if (given.saltedPassword().length != mechanism.keyBytes()) {
            throw Errors.UNACCEPTABLE_CREDENTIAL.exception(
                    "a salted password of that mechanism has " + mechanism.keyBytes() + " bytes");
        }
        try {
            var keys = new ScramFormatter(
                    org.apache.kafka.common.security.scram.internals.ScramMechanism.valueOf(mechanism.name()));
            return PasswordVerifier.newBuilder()
                    .setMechanism(toProto(mechanism))
                    .setSalt(ByteString.copyFrom(given.salt()))
                    .setIterations(given.iterations())
                    .setStoredKey(ByteString.copyFrom(keys.storedKey(keys.clientKey(given.saltedPassword()))))
                    .setServerKey(ByteString.copyFrom(keys.serverKey(given.saltedPassword())))
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no HMAC for " + mechanism, e);
        }
    }
}
