package io.weirlog.bench.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;

/// An OAuth provider on loopback that gives every client a token for one user.
final class TokenIssuer implements AutoCloseable {
    static final String NAME = "rehearsal";

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);

    TokenIssuer(String user) throws IOException, GeneralSecurityException {
        var pair = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        long now = Instant.now().getEpochSecond();
        var claims = """
                {"sub":"%s","iss":"%s","aud":"%s","iat":%d,"exp":%d}""".formatted(user, NAME, NAME, now, now + 3_600);
        var signed =
                base64("{\"alg\":\"RS256\",\"kid\":\"one\"}".getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        var signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(pair.getPrivate());
        signature.update(signed.getBytes(UTF_8));
        serve("/token", "{\"access_token\":\"" + signed + "." + base64(signature.sign()) + "\"}");
        var key = (RSAPublicKey) pair.getPublic();
        serve("/keys", """
                {"keys":[{"kty":"RSA","kid":"one","n":"%s","e":"%s"}]}""".formatted(
                        base64(key.getModulus().toByteArray()),
                        base64(key.getPublicExponent().toByteArray())));
        server.start();
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private void serve(String path, String json) {
        server.createContext(path, exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, json.length());
                exchange.getResponseBody().write(json.getBytes(UTF_8));
            }
        });
    }

    String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
