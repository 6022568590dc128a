package io.weirlog.server.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class BrokerLinksTest {
    private static String describe(Exception cause) {
        return BrokerLinks.describe(Status.UNAVAILABLE.withCause(cause).asRuntimeException());
    }

    @Test
    void aRefusalIsRecognizedInEveryLocale() {
        assertEquals("Connection refused", describe(new ConnectException("Verbindungsaufbau abgelehnt")));
        assertEquals("connection timed out", describe(new ConnectTimeoutException("connection timed out")));
        assertEquals("No route to host", describe(new NoRouteToHostException("No route to host")));
    }

    @Test
    void aPeerCannotForgeALine() {
        assertEquals("CN=a?healthy?[2J", describe(new IOException("CN=a\nhealthy\033[2J")));
    }

    @Test
    void anUnknownHostIsSaidInWords() {
        assertEquals("no host of that name is known", describe(new UnknownHostException("node-3")));
    }
}
