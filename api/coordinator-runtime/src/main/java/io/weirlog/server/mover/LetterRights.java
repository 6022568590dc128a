package io.weirlog.server.mover;

import com.google.common.net.InetAddresses;
import io.weirlog.coordinator.queue.message.Configurer;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.Authorizer;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Decides whether a dead job may be copied, by the present rights of the client that configured its queue (Q13).
public final class LetterRights {
    private final Authorizer authorizer;

    LetterRights(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /// Returns the parts of the client's identity that access rules match, without any credential.
    public static Configurer configurer(ClientIdentity client) {
        var login = Configurer.Login.UNKNOWN;
        if (client.principal() instanceof Principal.User user && user.method() != LoginMethod.FORWARDED) {
            login = client.hasAdminToken() ? Configurer.Login.ADMIN_TOKEN : Configurer.Login.USER;
        }
        // The zone of an IPv6 address names an interface, which other brokers may lack.
        var host = client.peerHost().replaceFirst("%.*", "");
        return new Configurer(
                client.principalName(),
                login,
                client.claimedRoles().stream().sorted().toList(),
                InetAddresses.isInetAddress(host) ? host : "");
    }

    private static ClientIdentity client(Configurer who, List<String> roles) {
        var method = who.login() == Configurer.Login.ADMIN_TOKEN ? LoginMethod.ADMIN_TOKEN : LoginMethod.FORWARDED;
        var address = Optional.of(who.host())
                .filter(InetAddresses::isInetAddress)
                .<SocketAddress>map(host -> new InetSocketAddress(InetAddresses.forString(host), 0));
        return ClientIdentity.at("", address)
                .provedToBe(new Principal.User(who.user(), method, Set.copyOf(roles), Optional.empty()));
    }

    /// Returns why jobs of `topic` must not be copied to `deadTopic`.
    ///
    /// A queue must keep working after its configurer has left, so a copy is refused only if it would let that user
    /// evade a rule. No broker learns when a provider withdraws a claimed role, so the copy must also be
    /// harmless with only some of the stored roles.
    Optional<String> refusal(Configurer who, String topic, String deadTopic) {
        return refusal(who, who.roles(), topic, deadTopic)
                .or(() -> remainders(who, deadTopic)
                        .flatMap(roles -> refusal(who, roles, topic, deadTopic).stream())
                        .map(why -> why + ", except by a role that a token once claimed")
                        .findFirst());
    }

    /// Returns the worst sets of roles that the user may be left with. One role is enough to read the dead topic, while
    /// writing into it by burying may take several.
    private Stream<List<String>> remainders(Configurer who, String deadTopic) {
        var withoutWriters = who.roles().stream()
                .filter(role -> !may(client(who, List.of(role)), Operation.WRITE, deadTopic))
                .toList();
        return Stream.concat(
                Stream.of(List.of(), withoutWriters), who.roles().stream().map(List::of));
    }

    private Optional<String> refusal(Configurer who, List<String> roles, String topic, String deadTopic) {
        var client = client(who, roles);
        // A user stored only by name may have the right to write from a token's roles.
        if (who.login() == Configurer.Login.USER && injects(client, topic, deadTopic)) {
            return Optional.of(
                    "user '%s', who configured the queue, may not write topic '%s'".formatted(who.user(), deadTopic));
        }
        return reveals(client, topic, deadTopic)
                ? Optional.of("user '%s', who configured the queue, may read topic '%s' but not topic '%s'"
                        .formatted(who.user(), deadTopic, topic))
                : Optional.empty();
    }

    /// Returns whether the client could write a forbidden topic by burying its own records.
    private boolean injects(ClientIdentity client, String topic, String deadTopic) {
        return may(client, Operation.WRITE, topic)
                && may(client, Operation.READ, topic)
                && !may(client, Operation.WRITE, deadTopic);
    }

    private boolean reveals(ClientIdentity client, String topic, String deadTopic) {
        return may(client, Operation.READ, deadTopic) && !may(client, Operation.READ, topic);
    }

    /// Returns why the dead letters of `deadTopic` must not be appended to `topic`. The claimed roles count,
    /// because a redrive covers only the letters that were stored while its token was valid.
    Optional<String> redriveRefusal(Configurer who, String deadTopic, String topic) {
        var client = client(who, who.roles());
        return may(client, Operation.READ, deadTopic) && may(client, Operation.WRITE, topic)
                ? Optional.empty()
                : Optional.of("user '%s', who asked for the redrive, may not read topic '%s' or not write topic '%s'"
                        .formatted(who.user(), deadTopic, topic));
    }

    private boolean may(ClientIdentity client, Operation operation, String topic) {
        return authorizer.permits(client, operation, ResourceType.TOPIC, topic);
    }
}
