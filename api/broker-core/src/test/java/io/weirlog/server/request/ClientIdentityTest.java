package io.weirlog.server.request;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientIdentityTest {
    private static ClientIdentity at(String listener, String address) {
        return ClientIdentity.at(listener, Optional.of(new InetSocketAddress(InetAddress.ofLiteral(address), 1)));
    }

    @Test
    void passwordsFromOtherMachinesNeedHttps() {
        assertTrue(at("http", "127.0.0.1").isPrivate());
        assertFalse(at("http", "192.0.2.7").isPrivate());
        assertTrue(at(ClientIdentity.HTTPS, "192.0.2.7").isPrivate());
    }
}
