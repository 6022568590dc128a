package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.security.Authenticator.ScramProof;
import io.weirlog.server.security.SessionKeys;
import io.weirlog.wire.ScramKeys;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores a password's session key at its first login, because only a login reveals the ClientKey that encrypts it.
final class SessionKeyProposals {
    private static final Logger LOG = LoggerFactory.getLogger(SessionKeyProposals.class);
    /// Logins must work without the controllers. This exceeds the wait for other brokers to learn a change.
    private static final long WAIT_SECONDS_MAX = 3;

    private final TopicLookup metadata;
    private final AccessProposals proposals;
    private final Executor executor;
    /// The logins of one password share a proposal and its deadline.
    private final Map<Password, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();

    private long nextWarningNanos = System.nanoTime();

    private record Password(String user, SecretBytes storedKey) {}

    SessionKeyProposals(TopicLookup metadata, AccessProposals proposals, Executor executor) {
        this.metadata = metadata;
        this.proposals = proposals;
        this.executor = executor;
    }

    /// Completes when the brokers know the key, or when it cannot be stored in time. It never fails.
    CompletableFuture<?> provide(ScramProof proof) {
        var hash = new ScramKeys(proof.mechanism().keyBytes())
                .hash(proof.clientKey().toByteArray());
        var password = new Password(proof.user(), SecretBytes.of(hash));
        var own = new CompletableFuture<Boolean>();
        var shared = inFlight.putIfAbsent(password, own);
        if (shared == null) {
            shared = own.completeOnTimeout(false, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            var _ = CompletableFuture.completedFuture(proof)
                    .thenComposeAsync(proved -> store(password, proved), executor)
                    .whenComplete((_, failure) -> {
                        inFlight.remove(password);
                        own.complete(failure == null);
                    });
        }
        // The caller signs next, which is too much work for a network thread or the timer.
        return shared.thenAcceptAsync(this::warnUnless, executor);
    }

    private synchronized void warnUnless(boolean stored) {
        if (!stored && System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            LOG.warn("a password's session key was not stored in time, so its login may get an unsigned token");
        }
    }

    private CompletableFuture<Long> store(Password password, ScramProof proof) {
        var image = metadata.image();
        var lacksKey = image.access().user(password.user()).stream()
                .flatMap(user -> user.credentials().values().stream())
                .anyMatch(one -> one.storedKey().equals(password.storedKey())
                        && one.sessionKey().isEmpty());
        if (!lacksKey) {
            return CompletableFuture.completedFuture(image.index());
        }
        var request = new AccessRequest.AddSessionKey(
                password.user(), password.storedKey(), SessionKeys.generate(proof.clientKey()));
        return proposals.propose(ByteString.EMPTY, request, index -> index);
    }
}
