package io.weirlog.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressCheckTest {
    /// The other nodes reach the broker as `node-2`.
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a mistyped name on one broker           | ndoe-2    | unknown  | true  | false | true
            the name of another machine             | web-2     | refused  | true  | true  | true
            localhost on all brokers                | localhost | refused  | false | true  | true
            a firewall drops packets to one broker  | public-2  | timeout  | true  | true  | false
            a broker in a network without a route   | public-2  | no route | true  | true  | false
            a network policy rejects other pods     | node-2    | refused  | true  | true  | false
            a port is closed to this machine        | node-2    | refused  | false | true  | false
            only clients know the public names      | public-2  | unknown  | false | true  | false
            all clients use a balancer              | localhost | refused  | false | false | false
            """)
    void anUnreachedAddressFailsOnlyIfNoNetworkExplainsIt(
            String situation, String host, String error, boolean reachesListener, boolean isDirect, boolean fails) {
        IOException failure = switch (error) {
            case "unknown" -> new UnknownHostException();
            case "refused" -> new ConnectException();
            case "timeout" -> new SocketTimeoutException();
            default -> new NoRouteToHostException();
        };
        var unreached = new AddressCheck.Unreached(host, "node-2", failure);
        assertEquals(fails, unreached.isMistake(reachesListener, isDirect), situation);
    }
}
