package io.weirlog.deploy.chaos;

import static io.weirlog.deploy.chaos.Patience.ensure;
import static io.weirlog.deploy.chaos.Patience.until;

import io.grpc.Status;
import io.weirlog.client.Access;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.ErrorReason;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// The operations on certificates, passwords and rights. Each must take effect at every node.
final class AccessOperations {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String FIRST_PASSWORD = "the-first-password";
    private static final String NEXT_PASSWORD = "the-next-password";

    private final Stage stage;
    private final Access access;
    private final String user;

    /// @param user a new name, also for a topic
    AccessOperations(Stage stage, String user) {
        this.stage = stage;
        this.access = stage.operator().admin().access();
        this.user = user;
    }

    void renewCertificates() throws Exception {
        stage.cluster.init("--renew");
        for (var id : stage.nodes.permanent()) {
            // `install` would start a node that a fault has stopped.
            stage.nodes.claim(id, () -> stage.nodes.reinstall(id));
        }
        var authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        authorities.setCertificateEntry("ca", certificateIn(stage.authority()));
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        for (var id : stage.nodes.permanent()) {
            until("node " + id + " shows its new certificate", () -> {
                // A resumed session would show the former one.
                var context = SSLContext.getInstance("TLS");
                context.init(null, trust.getTrustManagers(), null);
                try (var socket = (SSLSocket) context.getSocketFactory().createSocket()) {
                    socket.setSoTimeout((int) TIMEOUT.toMillis());
                    socket.connect(
                            new InetSocketAddress(stage.hosts.address(id), Stage.KAFKA_PORT), (int) TIMEOUT.toMillis());
                    return socket.getSession()
                            .getPeerCertificates()[0]
                            .equals(certificateIn(stage.cluster.file(stage.hosts.address(id) + ".crt")));
                }
            });
        }
    }

    private static Certificate certificateIn(Path file) throws Exception {
        try (var text = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(text);
        }
    }

    void changePassword() throws Exception {
        createUser();
        ensure("the password is changed", () -> access.changePassword(user, NEXT_PASSWORD.toCharArray()));
        for (var id : stage.nodes.permanent()) {
            until("node " + id + " accepts the new password", () -> logsIn(id, NEXT_PASSWORD));
            until("node " + id + " refuses the old password", () -> !logsIn(id, FIRST_PASSWORD));
        }
        deleteUser();
    }

    private boolean logsIn(int id, String password) {
        try (var client = connect(List.of(stage.address(id)), password)
                .bootstrapOnly(true)
                .build()) {
            client.admin().listTopics();
            return true;
        } catch (WeirlogException e) {
            if (e.code() != Status.Code.UNAUTHENTICATED) {
                throw e;
            }
            return false;
        }
    }

    /// The producer's open stream must lose the right too.
    void withdrawRight() throws Exception {
        var admin = stage.operator().admin();
        createUser();
        ensure(
                "the topic exists",
                () -> admin.createTopic(new NewTopic(user, 1, Stage.CONTROLLERS, Map.of("min.insync.replicas", "2"))),
                ErrorReason.ERROR_REASON_TOPIC_EXISTS);
        var right = List.of(AccessRule.allow(user, AccessOperation.WRITE, ResourceType.TOPIC, user));
        ensure("the right is granted", () -> access.alterRules(List.of(), right, false));
        try (var client = connect(stage.addresses(), FIRST_PASSWORD).build();
                var producer = client.producer()) {
            ensure(
                    "the user writes",
                    () -> producer.send(ProducerRecord.of(user, "allowed")).join());
            ensure("the right is withdrawn", () -> access.alterRules(right, List.of(), false));
            until("the user's write is refused", () -> {
                try {
                    producer.send(ProducerRecord.of(user, "too late")).join();
                    return false;
                } catch (CompletionException e) {
                    return e.getCause() instanceof WeirlogException cause
                            && cause.code() == Status.Code.PERMISSION_DENIED;
                }
            });
        }
        ensure("the topic is deleted", () -> admin.deleteTopic(user), ErrorReason.ERROR_REASON_UNKNOWN_TOPIC);
        deleteUser();
    }

    private WeirlogClient.Builder connect(List<String> addresses, String password) {
        return stage.client(addresses).requestTimeout(TIMEOUT).login(user, password.toCharArray());
    }

    private void createUser() throws Exception {
        ensure(
                "the user exists",
                () -> access.createUser(user, FIRST_PASSWORD.toCharArray()),
                ErrorReason.ERROR_REASON_USER_EXISTS);
    }

    private void deleteUser() throws Exception {
        ensure("the user is deleted", () -> access.deleteUser(user), ErrorReason.ERROR_REASON_UNKNOWN_USER);
    }
}
