package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ScramMechanism;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.listener.ServedBroker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;

/// Lists users and the mechanisms of their passwords (KIP-554).
public final class DescribeUserScramCredentialsHandler
        extends BrokerHandler<DescribeUserScramCredentialsRequestData, DescribeUserScramCredentialsResponseData> {
    public DescribeUserScramCredentialsHandler(ServedBroker broker) {
        super(
                broker,
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                0,
                0,
                (data, _) -> new DescribeUserScramCredentialsResponse(data));
        requires(Operation.DESCRIBE);
    }

    /// Kafka's response class counts only the errors of single users.
    @Override
    public Errors firstError(ApiMessage response, short version) {
        var error = Errors.forCode(asResponse(response).errorCode());
        return error == Errors.NONE ? super.firstError(response, version) : error;
    }

    @Override
    protected CompletableFuture<Reply> handle(DescribeUserScramCredentialsRequestData request, RequestContext context) {
        topics.newest().join();
        var access = topics.image().access();
        var wanted = Optional.ofNullable(request.users()).orElseGet(List::of);
        var results = wanted.isEmpty()
                ? access.users().stream()
                        .map(DescribeUserScramCredentialsHandler::described)
                        .toList()
                : wanted.stream()
                        .collect(Collectors.groupingBy(UserName::name, LinkedHashMap::new, Collectors.counting()))
                        .entrySet()
                        .stream()
                        .map(user -> described(user.getKey(), user.getValue(), access.user(user.getKey())))
                        .toList();
        return Reply.now(new DescribeUserScramCredentialsResponseData().setResults(results));
    }

    private static DescribeUserScramCredentialsResult described(
            String name, long times, Optional<UserCredentials> user) {
        if (times > 1) {
            return new DescribeUserScramCredentialsResult()
                    .setUser(name)
                    .setErrorCode(Errors.DUPLICATE_RESOURCE.code())
                    .setErrorMessage("the request names this user more than once");
        }
        return user.map(DescribeUserScramCredentialsHandler::described)
                .orElseGet(() -> new DescribeUserScramCredentialsResult()
                        .setUser(name)
                        .setErrorCode(Errors.RESOURCE_NOT_FOUND.code())
                        .setErrorMessage("Attempt to describe a user credential that does not exist: "
                                + ServerProblems.shortened(name) + " (there is no user with a password of that name)"));
    }

    private static DescribeUserScramCredentialsResult described(UserCredentials user) {
        return new DescribeUserScramCredentialsResult()
                .setUser(user.user())
                .setCredentialInfos(user.credentials().entrySet().stream()
                        .map(one -> new CredentialInfo()
                                .setMechanism(code(one.getKey()))
                                .setIterations(one.getValue().iterations()))
                        .toList());
    }

    private static byte code(ScramMechanism mechanism) {
        return org.apache.kafka.clients.admin.ScramMechanism.valueOf(mechanism.name())
                .type();
    }
}
