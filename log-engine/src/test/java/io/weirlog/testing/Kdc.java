package io.weirlog.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/// A Kerberos key distribution centre on loopback. A module that uses it declares `kerb-simplekdc` for its tests.
public final class Kdc implements AutoCloseable {
    public static final String REALM = "WEIRLOG.TEST";

    private final Path folder;
    private final SimpleKdcServer server;

    /// Starts it, and points this JVM's `java.security.krb5.conf` at [#config].
    public Kdc(Path folder) throws IOException, KrbException {
        this.folder = Files.createDirectories(folder);
        int port = FreePorts.next();
        server = new SimpleKdcServer();
        server.setWorkDir(folder.toFile());
        server.setKdcRealm(REALM);
        server.setKdcHost("127.0.0.1");
        server.setKdcTcpPort(port);
        server.setAllowUdp(false);
        server.init();
        Files.writeString(config(), """
                [libdefaults]
                default_realm = %1$s
                udp_preference_limit = 1
                dns_lookup_kdc = false
                dns_lookup_realm = false
                dns_canonicalize_hostname = false
                [realms]
                %1$s = {
                  kdc = 127.0.0.1:%2$d
                }
                """.formatted(REALM, port));
        server.start();
    }

    public Path config() {
        return folder.resolve("krb5.conf");
    }

    /// Returns the principal that Kafka's clients expect of a service at 127.0.0.1.
    public static String onLoopback(String service) {
        return service + "/" + InetAddress.ofLiteral("127.0.0.1").getHostName();
    }

    /// Creates a principal, given without the realm, and returns its keytab.
    public Path keytab(String principal) throws KrbException {
        var file = folder.resolve(principal.replace('/', '-') + ".keytab");
        server.createAndExportPrincipals(file.toFile(), principal + "@" + REALM);
        return file;
    }

    /// Creates a principal, and returns its `sasl.jaas.config`.
    public String login(String principal) throws KrbException {
        return "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true"
                + " storeKey=true keyTab=\"%s\" principal=\"%s@%s\";".formatted(keytab(principal), principal, REALM);
    }

    @Override
    public void close() throws KrbException {
        server.stop();
    }
}
