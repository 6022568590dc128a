package io.weirlog.kafka.admin;

import com.google.protobuf.ByteString;
import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ScramCredential;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.AlterUserRequest;
import io.weirlog.v1.CreateUserRequest;
import io.weirlog.v1.DeleteUserRequest;
import io.weirlog.v1.PasswordMechanism;
import io.weirlog.v1.PasswordVerifier;
import java.security.GeneralSecurityException;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

/// Sets and deletes the passwords of users (KIP-554). Each mechanism has its own password, as in Kafka.
public final class AlterUserScramCredentialsHandler
        extends BrokerHandler<AlterUserScramCredentialsRequestData, AlterUserScramCredentialsResponseData> {
    public AlterUserScramCredentialsHandler(ServedBroker broker) {
        super(
                broker,
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                0,
                0,
                (data, _) -> new AlterUserScramCredentialsResponse(data));
        requires(Operation.ALTER);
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
        topics.newest().join();
        return Reply.now(new AlterUserScramCredentialsResponseData()
                .setResults(AdminCalls.each(
                        changes,
                        Change::user,
                        change -> {
                            alter(calls, change);
                            return new AlterUserScramCredentialsResult().setUser(change.user());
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

    /// The changes for one user.
    private record Change(String user, List<ScramCredentialDeletion> deleted, List<ScramCredentialUpsertion> set) {}

    private void alter(AdminCalls calls, Change change) {
        var before = topics.image().access().user(change.user());
        var after = after(before.map(UserCredentials::credentials).orElseGet(Map::of), change);
        if (after.isEmpty()) {
            calls.askAccess(service -> service.deleteUser(
                    DeleteUserRequest.newBuilder().setName(change.user()).build()));
        } else if (before.isPresent()) {
            calls.askAccess(service -> service.alterUser(AlterUserRequest.newBuilder()
                    .setName(change.user())
                    .addAllVerifiers(after.values())
                    .build()));
        } else {
            calls.askAccess(service -> service.createUser(CreateUserRequest.newBuilder()
                    .setName(change.user())
                    .addAllVerifiers(after.values())
                    .build()));
        }
    }

    private static Map<ScramMechanism, PasswordVerifier> after(
            Map<ScramMechanism, ScramCredential> before, Change change) {
        var after = new EnumMap<ScramMechanism, PasswordVerifier>(ScramMechanism.class);
        before.forEach((mechanism, credential) -> after.put(mechanism, verifier(mechanism, credential)));
        var touched = new HashSet<ScramMechanism>();
        for (var deletion : change.deleted()) {
            var mechanism = mechanism(deletion.mechanism());
            if (after.remove(mechanism) == null) {
                throw Errors.RESOURCE_NOT_FOUND.exception("the user has no password for that mechanism");
            }
            touched.add(mechanism);
        }
        for (var upsertion : change.set()) {
            var mechanism = mechanism(upsertion.mechanism());
            if (!touched.add(mechanism)) {
                throw Errors.DUPLICATE_RESOURCE.exception("the request names a mechanism more than once");
            }
            after.put(mechanism, verifier(mechanism, upsertion));
        }
        return after;
    }

    private static PasswordMechanism toProto(ScramMechanism mechanism) {
        return switch (mechanism) {
            case SCRAM_SHA_256 -> PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_256;
            case SCRAM_SHA_512 -> PasswordMechanism.PASSWORD_MECHANISM_SCRAM_SHA_512;
        };
    }

    private static PasswordVerifier verifier(ScramMechanism mechanism, ScramCredential known) {
        return PasswordVerifier.newBuilder()
                .setMechanism(toProto(mechanism))
                .setSalt(ByteString.copyFrom(known.salt().toByteArray()))
                .setIterations(known.iterations())
                .setStoredKey(ByteString.copyFrom(known.storedKey().toByteArray()))
                .setServerKey(ByteString.copyFrom(known.serverKey().toByteArray()))
                .build();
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
