package io.weirlog.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.weirlog.server.request.ClientIdentity;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OriginCheckTest {
    private static final String NAME = "logs.example.com";

    /// As a node has them whose operator has written one with the dot at its end.
    private final OriginCheck pages = new OriginCheck(Set.of("127.0.0.1", "Logs.example.com.", "build-7"));

    /// @param headers "Name: value"
    private int status(boolean fromHere, String... headers) {
        return status("http", fromHere, headers);
    }

    private int status(String listener, boolean fromHere, String... headers) {
        var peer = new HttpPeer(ClientIdentity.at(listener, Optional.empty()), fromHere, false);
        var given = new DefaultHttpHeaders();
        for (var header : headers) {
            given.add(header.split(": ", 2)[0], header.split(": ", 2)[1]);
        }
        try {
            pages.keepOut(new HttpCall("GET", "/v1/topics", Optional.empty(), given, Optional.empty(), peer));
            return 200;
        } catch (HttpRefusal refusal) {
            return refusal.status();
        }
    }

    private void assertHosts(int status, boolean fromHere, String... hosts) {
        for (var host : hosts) {
            assertEquals(status, status(fromHere, "Host: " + host), host);
        }
    }

    @Test
    void overTlsAnyNameWillDoButNoPageWithoutTls() {
        var host = "Host: other.example.org";
        assertEquals(403, status("http", true, host));
        assertEquals(200, status(ClientIdentity.HTTPS, true, host));
        assertEquals(200, status(ClientIdentity.HTTPS, false, host, "Origin: https://other.example.org"));
        assertEquals(403, status(ClientIdentity.HTTPS, false, host, "Origin: http://other.example.org"));
        assertEquals(403, status(ClientIdentity.HTTPS, false, host, "Origin: http://" + NAME));
    }

    @Test
    void callsFromHereNameThisMachine() {
        assertEquals(200, status(true), "HTTP/1.0 names no host, and no browser speaks it");
        assertHosts(200, true, "localhost", "LocalHost:7180", "127.0.0.1:80", "[::1]", "[::1]:7180", "[fe80::1]:7180");
        assertHosts(200, true, NAME, "LOGS.example.com.:7180", "build-7:7180", "weirlog.localhost.");
        // A proxy on the way, as service meshes have it, makes calls from elsewhere come from here.
        assertHosts(
                200,
                true,
                "weirlog",
                "weirlog-0.weirlog.logs.svc:7180",
                "weirlog.logs.svc.cluster.local",
                "a.internal");
        assertHosts(403, true, "strangers.example:7180", "localhost.strangers.example", "127.0.0.1.strangers.example");
        assertHosts(403, true, "weirlog.dev", "notlogs.example.com", "example.com", "1.2.3.4.5");
        assertHosts(200, false, "strangers.example:7180", "whatever.a.proxy.calls.it");
        assertEquals(400, status(true, "Host: localhost", "Host: strangers.example"));
    }

    private void assertOrigins(int status, String host, String... origins) {
        for (var origin : origins) {
            for (var fromHere : List.of(true, false)) {
                assertEquals(status, status(fromHere, "Host: " + host, "Origin: " + origin), host + " " + origin);
            }
        }
    }

    @Test
    void pagesComeFromWhereTheyAsk() {
        assertOrigins(200, "localhost:7180", "http://localhost:7180", "http://LOCALHOST:7180", "https://" + NAME);
        assertOrigins(200, "[::1]:7180", "http://[::1]:7180");
        assertOrigins(200, "127.0.0.1", "http://127.0.0.1", "http://127.0.0.1:80", "https://127.0.0.1:443");
        assertOrigins(
                403, "localhost:7180", "http://localhost:3000", "http://127.0.0.1:3000", "http://localhost", "null");
        assertOrigins(403, "localhost:7180", "http://strangers.example", "http://localhost:7180.strangers.example", "");
        assertOrigins(403, "localhost:7180", "chrome-extension://abcdef", "http://localhost:7180 http://a.example");
        assertOrigins(403, "[::1]:7180", "http://[::1]:3000", "http://[::2]:7180");
        assertEquals(
                403,
                status(false, "Host: localhost", "Origin: http://localhost", "Origin: http://strangers.example"),
                "each of several counts");
    }

    @Test
    void aProxyMayReplaceTheHostIfTheBrowserConfirmsTheOrigin() {
        var host = "Host: 127.0.0.1:7180";
        var same = "Sec-Fetch-Site: same-origin";
        var page = "Origin: https://console.example.org";
        for (var listener : List.of("http", ClientIdentity.HTTPS)) {
            for (var fromHere : List.of(true, false)) {
                assertEquals(200, status(listener, fromHere, host, page, same));
                assertEquals(403, status(listener, fromHere, host, page));
                for (var site : List.of("same-site", "cross-site", "none")) {
                    assertEquals(403, status(listener, fromHere, host, page, "Sec-Fetch-Site: " + site), site);
                }
                assertEquals(403, status(listener, fromHere, host, page, same, "Sec-Fetch-Site: cross-site"));
                assertEquals(403, status(listener, fromHere, host, "Origin: null", same));
            }
        }
        assertEquals(200, status(true, host, "Origin: http://localhost:8080", same));
        assertEquals(403, status(ClientIdentity.HTTPS, true, host, "Origin: http://localhost:8080", same));
    }

    @Test
    void aReboundNameStaysOutAlthoughItIsItsOwnOrigin() {
        var same = "Sec-Fetch-Site: same-origin";
        var page = "Origin: http://strangers.example:8080";
        assertEquals(403, status(true, "Host: 127.0.0.1:7180", page, same));
        assertEquals(403, status(true, "Host: strangers.example:8080", page, same));
        assertEquals(403, status(true, "Host: strangers.example:8080", same));
    }

    /// What a browser sends to open a WebSocket: that asks nobody first, whatever page it is from.
    @Test
    void pagesThatAskToUpgradeAreNoExceptions() {
        var upgrade = new String[] {
            "Host: localhost:7180", "Connection: Upgrade", "Upgrade: websocket", "Origin: http://strangers.example"
        };
        assertEquals(403, status(true, upgrade));
        assertEquals(200, status(true, Arrays.copyOf(upgrade, 3)), "it is answered as if it had not asked for that");
    }

    /// A browser says nothing of where these come from, but how.
    @Test
    void partsOfOtherPagesAreKeptOut() {
        assertEquals(403, status(true, "Host: localhost", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: image"));
        assertEquals(403, status(true, "Host: localhost", "Sec-Fetch-Site: same-site", "Sec-Fetch-Dest: iframe"));
        assertEquals(200, status(true, "Host: localhost", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"));
        assertEquals(200, status(true, "Host: localhost", "Sec-Fetch-Site: same-origin", "Sec-Fetch-Dest: empty"));
        assertEquals(200, status(true, "Host: localhost", "Sec-Fetch-Site: none", "Sec-Fetch-Dest: document"));
    }
}
