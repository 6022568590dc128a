package io.weirlog.s3;

import static io.weirlog.log.fault.StoreContract.fails;
import static io.weirlog.s3.ScriptedService.answer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.store.ObjectStore.Body;
import io.weirlog.log.store.StoreException;
import io.weirlog.log.store.StoreException.Kind;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.log.store.StoreLocation.CredentialSource;
import io.weirlog.log.store.StoreLocation.Credentials;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The faults that a real service does not produce on request. `BucketTest` in `deploy` uses a real one.
@Tag("long")
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3StoreTest {
    private static final Map<String, String> KEYS =
            Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "hush", "AWS_SESSION_TOKEN", "hush-token");
    private static final Credentials FROM_ENVIRONMENT = new Credentials(CredentialSource.ENVIRONMENT, Optional.empty());
    private static final Duration PATIENT = Duration.ofMinutes(1);

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private static ScriptedService service;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        service = new ScriptedService(folder);
    }

    private static StoreLocation.Bucket bucket(URI endpoint, Optional<Path> ca, Duration timeout, Credentials source) {
        return new StoreLocation.Bucket(
                "bucket",
                "",
                new StoreLocation.Service(Optional.of(endpoint), "here", true, ca, timeout, Optional.empty()),
                source,
                StoreLocation.Uploads.DEFAULT);
    }

    private static S3Store open(String scheme, Duration timeout) throws StoreException {
        return new S3Store(
                bucket(service.endpoint(scheme), Optional.of(service.authority()), timeout, FROM_ENVIRONMENT), KEYS);
    }

    private static S3Store open(Credentials source, Map<String, String> environment) throws StoreException {
        return new S3Store(bucket(service.endpoint("http"), Optional.empty(), PATIENT, source), environment);
    }

    private static Body mebibytes(int count) {
        var one = new byte[1 << 20];
        return new Body(
                (long) count << 20,
                () -> new SequenceInputStream(
                        Collections.enumeration(Stream.generate(() -> new ByteArrayInputStream(one))
                                .limit(count)
                                .toList())));
    }

    @ParameterizedTest
    @CsvSource({
        "404, NoSuchKey, MISSING, no object",
        "404, NoSuchBucket, REFUSED, bucket does not exist",
        "404, '', REFUSED, archive.s3.endpoint",
        "400, ExpiredToken, REFUSED, expired",
        "301, PermanentRedirect, REFUSED, archive.s3.region",
        "503, SlowDown, RETRIABLE, overloaded"
    })
    void errorsHaveAKindAndNoSecret(int status, String code, Kind kind, String words) throws IOException {
        service.script(exchange ->
                answer(exchange, status, "<Error><Code>" + code + "</Code><Message>hush-token</Message></Error>"));
        try (var store = open("http", PATIENT)) {
            var message = fails(kind, () -> store.read("a", 0, 1));
            assertTrue(message.contains(words) && !message.contains("hush"), message);
        }
    }

    @Test
    void aPutIsRepeatedWholeWithItsChecksum() throws IOException {
        var seen = new CopyOnWriteArrayList<String>();
        service.script(exchange -> {
            seen.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8) + " "
                    + exchange.getRequestHeaders().getFirst("Content-MD5"));
            answer(exchange, seen.size() == 1 ? 503 : 200, "");
        });
        try (var store = open("https", PATIENT)) {
            store.put("a", Body.of("abc".getBytes(UTF_8)));
            assertEquals(Collections.nCopies(2, "abc kAFQmDzST7DWlj99KOF/cg=="), seen);
            var opened = new AtomicInteger();
            var damaged = new IOException("the segment is damaged");
            var body = new Body(1, () -> {
                if (opened.incrementAndGet() > 1) {
                    throw damaged;
                }
                return new ByteArrayInputStream(new byte[1]);
            });
            assertSame(damaged, assertThrows(IOException.class, () -> store.put("a", body)));
        }
    }

    @Test
    void aProxyTunnelsTls() throws Exception {
        service.script(exchange -> answer(exchange, 200, "abc"));
        var endpoint = service.endpoint("https");
        try (var threads = Executors.newCachedThreadPool();
                var proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var target = new Socket(endpoint.getHost(), endpoint.getPort())) {
            var address = Optional.of(URI.create("http://127.0.0.1:" + proxy.getLocalPort()));
            var proxied = new StoreLocation.Service(
                    Optional.of(endpoint), "here", true, Optional.of(service.authority()), PATIENT, address);
            var read = threads.submit(() -> {
                try (var store = new S3Store(
                        new StoreLocation.Bucket(
                                "bucket", "", proxied, FROM_ENVIRONMENT, StoreLocation.Uploads.DEFAULT),
                        KEYS)) {
                    return new String(store.read("a", 0, 3), UTF_8);
                }
            });
            try (var client = proxy.accept()) {
                var head = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .toList();
                assertEquals("CONNECT " + endpoint.getAuthority() + " HTTP/1.1", head.getFirst());
                client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
                var _ = threads.submit(() -> client.getInputStream().transferTo(target.getOutputStream()));
                var _ = threads.submit(() -> target.getInputStream().transferTo(client.getOutputStream()));
                assertEquals("abc", read.get());
            }
        }
    }

    @Test
    void anAnswerThatBreaksOffIsContinuedAndNeverPassesForAShortObject() throws IOException {
        var attempts = new AtomicInteger();
        service.script(exchange -> {
            exchange.getResponseHeaders().add("Content-Range", "bytes 2-7/10");
            answer(exchange, 206, attempts.incrementAndGet() == 2 ? "234567" : "234");
        });
        try (var store = open("http", PATIENT)) {
            assertEquals("234567", new String(store.read("a", 2, 6), UTF_8));
            fails(Kind.RETRIABLE, () -> store.read("a", 2, 6));
        }
    }

    @Test
    void anotherKindOfServerIsRefused() throws IOException {
        service.script(exchange -> answer(exchange, 200, "<html>Welcome</html>"));
        try (var store = open("http", PATIENT);
                var distrusting = new S3Store(
                        bucket(service.endpoint("https"), Optional.empty(), PATIENT, FROM_ENVIRONMENT), KEYS)) {
            fails(Kind.REFUSED, () -> store.read("a", 2, 6));
            fails(Kind.REFUSED, () -> store.list("", Optional.empty()));
            assertTrue(fails(Kind.REFUSED, () -> distrusting.delete("a")).contains("archive.s3.ca"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void theDeadlineEndsAnUnreadUploadAndATricklingDownload(String scheme) throws IOException {
        try (var store = open(scheme, Duration.ofMillis(700))) {
            service.script(_ -> {});
            fails(Kind.RETRIABLE, () -> store.put("a", mebibytes(16)));
            service.script(exchange -> {
                exchange.sendResponseHeaders(200, 100_000);
                for (int sent = 0; sent < 100_000; sent++) {
                    exchange.getResponseBody().write(0);
                    exchange.getResponseBody().flush();
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                }
            });
            fails(Kind.RETRIABLE, () -> store.read("a", 0, 100_000));
            assertFalse(Thread.interrupted());
        }
    }

    @Test
    void anObjectMayBeLargerThanTheHeap() throws Exception {
        var sizes = new CopyOnWriteArrayList<Long>();
        service.script(exchange -> {
            sizes.add(exchange.getRequestBody().transferTo(OutputStream.nullOutputStream()));
            answer(exchange, 200, "");
        });
        var process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx32m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Uploader.class.getName(),
                        service.authority().toString(),
                        service.endpoint("http").toString(),
                        service.endpoint("https").toString())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        assertEquals(List.of(64L << 20, 64L << 20), sizes);
    }

    static final class Uploader {
        private Uploader() {}

        public static void main(String[] arguments) throws IOException {
            var ca = Optional.of(Path.of(arguments[0]));
            for (var endpoint : List.of(arguments[1], arguments[2])) {
                try (var store = new S3Store(bucket(URI.create(endpoint), ca, PATIENT, FROM_ENVIRONMENT), KEYS)) {
                    store.put("large", mebibytes(64));
                }
            }
        }
    }

    @Test
    void aFileOfCredentialsMayChangeAndNothingReplacesIt(@TempDir Path folder) throws IOException {
        var logins = new CopyOnWriteArrayList<String>();
        service.script(exchange -> {
            logins.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            answer(exchange, 204, "");
        });
        var first = "[default]\r\naws_access_key_id = first\r\naws_secret_access_key = hush\r\n";
        var file = Files.writeString(folder.resolve("keys"), first);
        try (var store = open(new Credentials(CredentialSource.FILE, Optional.of(file)), KEYS)) {
            store.delete("a");
            assertTrue(logins.getLast().contains("Credential=first/"));
            Files.writeString(file, "export AWS_ACCESS_KEY_ID='second'\nexport AWS_SECRET_ACCESS_KEY=hush");
            store.delete("a");
            assertTrue(logins.getLast().contains("Credential=second/"));
            for (var commented : List.of("a#b # old", "a#b\t; old", "'a#b' # it's old", "\"a#b\";")) {
                Files.writeString(file, "aws_access_key_id = " + commented + "\naws_secret_access_key = hush");
                store.delete("a");
                assertTrue(logins.getLast().contains("Credential=a#b/"), commented);
            }
            for (var malformed : List.of("hush", first + first)) {
                Files.writeString(file, malformed);
                assertFalse(fails(Kind.REFUSED, () -> store.delete("a")).contains("hush"));
            }
        }
        assertTrue(fails(Kind.REFUSED, () -> open(FROM_ENVIRONMENT, Map.of())).contains("AWS_ACCESS_KEY_ID"));
    }

    @Test
    void aWebIdentityIsExchangedForKeysOnce(@TempDir Path folder) throws IOException {
        var seen = new CopyOnWriteArrayList<String>();
        service.script(exchange -> {
            if (exchange.getRequestMethod().equals("POST")) {
                seen.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                answer(exchange, 200, """
                        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                        <AccessKeyId>id</AccessKeyId><SecretAccessKey>hush</SecretAccessKey>
                        <SessionToken>session</SessionToken><Expiration>2200-01-01T00:00:00Z</Expiration>
                        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                        """);
            } else {
                seen.add(String.valueOf(exchange.getRequestHeaders().getFirst("X-Amz-Security-Token")));
                answer(exchange, 204, "");
            }
        });
        var token = Files.writeString(folder.resolve("token"), "pod-token\n");
        var environment = Map.of("AWS_ROLE_ARN", "role", "AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());
        try (var store = open(new Credentials(CredentialSource.WEB_IDENTITY, Optional.empty()), environment)) {
            store.delete("a");
            store.delete("b");
        }
        assertTrue(seen.getFirst().contains("WebIdentityToken=pod-token"), seen::toString);
        assertEquals(List.of("session", "session"), seen.subList(1, seen.size()));
    }
}
