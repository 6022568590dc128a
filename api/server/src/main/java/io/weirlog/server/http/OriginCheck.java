package io.weirlog.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.weirlog.common.SafeText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Keeps foreign web pages away from topics and records. A browser sends a page's requests from the user's machine,
/// which may reach ports that others cannot. So the `Origin` header, which browsers send at least before a write, must
/// name this node. A proxy may replace the `Host` header, and then the browser's `Sec-Fetch-Site` decides (ADR 82).
///
/// A foreign site may also point its own name at this machine (DNS rebinding). So requests from this machine must use a
/// host name that no Internet site can have, or a configured one. Requests from elsewhere may use any name, because the
/// node does not know the names of proxies or clusters. So may requests over TLS, where the browser has compared the
/// name with the node's certificate.
final class OriginCheck {
    private static final String FETCH_SITE = "Sec-Fetch-Site";
    private static final Pattern IP_ADDRESS = Pattern.compile("\\[.*]|[0-9]+(\\.[0-9]+){3}");
    /// The private domains of RFC 6761, RFC 6762, ICANN's resolution 2024.07.29.06, and Kubernetes services.
    private static final List<String> PRIVATE_DOMAINS = List.of(".localhost", ".local", ".internal", ".svc");

    private final Set<String> ownNames;

    /// @param ownNames this node's host names
    OriginCheck(Set<String> ownNames) {
        this.ownNames = ownNames.stream().map(OriginCheck::name).collect(Collectors.toUnmodifiableSet());
    }

    void keepOut(HttpCall call) throws HttpRefusal {
        var hosts = call.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.size() > 1) {
            throw HttpRefusal.of("the request names several hosts");
        }
        var host = hosts.stream().findFirst();
        var origins = call.headers().getAll(HttpHeaderNames.ORIGIN);
        boolean tls = call.peer().usesTls();
        for (var origin : origins) {
            // Pages without TLS can be forged, and browsers send client certificates for them too.
            if (tls && !origin.startsWith("https:")) {
                throw crossOrigin(": the page " + SafeText.quoted(origin) + " lacks HTTPS, which this port uses");
            }
            if (!isOwn(origin, host) && !isConfirmed(origin, call.headers())) {
                throw crossOrigin(": the page " + SafeText.quoted(origin) + " is not from the host "
                        + SafeText.quoted(host.orElse("")) + "; a proxy must use HTTPS, or pass the Host header on");
            }
        }
        if (origins.isEmpty() && isPartOfAnotherSite(call.headers())) {
            throw crossOrigin("");
        }
        if (call.peer().fromHere()
                && !tls
                && host.filter(authority -> !isOwnName(name(authority))).isPresent()) {
            throw HttpRefusal.of(
                    403,
                    "this node is not known by that name: call it localhost, by its address, or by its"
                            + " client.advertised.host, not " + SafeText.quoted(host.orElseThrow()));
        }
    }

    private static HttpRefusal crossOrigin(String reason) {
        return HttpRefusal.of(403, "cross-origin requests may not access topics and records" + reason);
    }

    /// Returns whether the browser confirms that the page has called its own origin. No script can set that header.
    /// A rebound name is its own origin too, so the origin must also have HTTPS or a private name.
    private static boolean isConfirmed(String origin, HttpHeaders headers) {
        var plain = "http://";
        return headers.getAll(FETCH_SITE).equals(List.of("same-origin"))
                && (origin.startsWith("https://")
                        || (origin.startsWith(plain) && isPrivate(name(origin.substring(plain.length())))));
    }

    /// Detects another site's images, scripts and frames, which are requested without an `Origin` header. That site
    /// cannot read the response, but could keep the node busy. Following a link from another site is allowed.
    private static boolean isPartOfAnotherSite(HttpHeaders headers) {
        var site = headers.get(FETCH_SITE, "none");
        return !site.equals("none")
                && !site.equals("same-origin")
                && !headers.get("Sec-Fetch-Dest", "").equals("document");
    }

    /// Returns whether the origin equals the requested host, or is a proxy with one of the node's public names. Another
    /// port on this machine is a foreign origin.
    private boolean isOwn(String origin, Optional<String> host) {
        int authority = origin.indexOf("://") + 3;
        if (authority < 3) {
            return false; // A page without a site, such as a local file, sends the origin "null".
        }
        var port = origin.startsWith("https:") ? ":443" : ":80";
        var site = withoutPort(origin.substring(authority), port);
        var name = name(site);
        return host.filter(asked -> withoutPort(asked, port).equalsIgnoreCase(site))
                        .isPresent()
                || (ownNames.contains(name) && !isPrivate(name));
    }

    private static String withoutPort(String authority, String port) {
        return authority.endsWith(port) ? authority.substring(0, authority.length() - port.length()) : authority;
    }

    private boolean isOwnName(String name) {
        return isPrivate(name) || ownNames.contains(name);
    }

    /// Returns whether the name cannot be an Internet site's domain.
    private static boolean isPrivate(String name) {
        return !name.contains(".")
                || PRIVATE_DOMAINS.stream().anyMatch(name::endsWith)
                || IP_ADDRESS.matcher(name).matches();
    }

    /// Returns the host name in lower case, without the port or a trailing dot.
    private static String name(String authority) {
        int port = authority.lastIndexOf(':');
        var name = port > authority.lastIndexOf(']') ? authority.substring(0, port) : authority;
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }
}
