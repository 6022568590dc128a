package io.weirlog.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.weirlog.tls.TlsContext;
import io.weirlog.tls.TlsFailure;
import io.weirlog.tls.TlsFailure.Kind;
import io.weirlog.tls.TlsFiles;
import io.weirlog.tls.TlsKeys;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Handshakes in memory, between both engines.
@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class TlsContextTest {
    private static final String HOST = "broker.example.org";
    private static final X500Principal AUTHORITY = new X500Principal("CN=CA");

    private final KeyPair authority = pair("EC", 256);
    private final Path folder;
    private final TlsKeys serverKeys;
    private final TlsKeys clientKeys;
    private String protocol = "TLSv1.3";
    private Optional<String> objection = Optional.empty();

    TlsContextTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        issue("ca", "CA", authority, CertificateWriter.Use.AUTHORITY);
        serverKeys = TlsKeys.open(issue("server", "first", pair("EC", 256), CertificateWriter.Use.NODE));
        clientKeys = TlsKeys.open(issue("client", "first", pair("EC", 256), CertificateWriter.Use.NODE));
    }

    @AfterEach
    void forgetTheEngine() {
        System.clearProperty(TlsContext.ENGINE_PROPERTY);
    }

    @ParameterizedTest
    @CsvSource({"auto, auto", "auto, jdk", "jdk, auto", "jdk, jdk"})
    void bothSidesLearnWhyACertificateIsRefused(String clientEngine, String serverEngine) throws Exception {
        var client = client(clientEngine);
        var server = server(serverEngine);
        assertEquals(clientEngine.equals("auto"), client.isNative());
        assertEquals(serverEngine.equals("auto"), server.isNative());
        assertEquals(failures(Kind.WRONG_HOST, Kind.REFUSED_BY_PEER), handshake(client, server, "other.example.org"));
        objection = Optional.of("is a stranger's");
        assertEquals(failures(Kind.REFUSED_BY_PEER, Kind.NOT_ALLOWED), handshake(client, server, HOST));
        var anonymous = client(clientEngine, TlsKeys.open(TlsFiles.trusting(folder.resolve("ca.crt"))));
        assertEquals(failures(Kind.NO_CERTIFICATE, Kind.NO_CERTIFICATE), handshake(anonymous, server, HOST));
    }

    @ParameterizedTest
    @CsvSource({"auto", "jdk"})
    void aPortNamesTheRemedyForAnOldVersion(String clientEngine) throws Exception {
        protocol = "TLSv1.2";
        var builder = SslContextBuilder.forServer(serverKeys.keyManager()).protocols("TLSv1.3");
        var client = client(clientEngine);
        System.setProperty(TlsContext.ENGINE_PROPERTY, "jdk");
        var learnt = handshake(client, new TlsContext(serverKeys, builder), HOST);
        assertTrue(learnt.getLast().contains("below tls.min.version: enable TLS 1.3"), learnt::toString);
    }

    /// The codes are `close_notify`, `user_canceled` and `unknown_ca` (RFC 8446, section 6).
    @ParameterizedTest
    @CsvSource({"1, 0, none", "1, 90, none", "2, 48, REFUSED_BY_PEER"})
    void aPortUnderstandsAnAlertThatIsNotEncryptedYet(byte level, byte code, String kind) throws Exception {
        var calling = new End(client("jdk").newHandler(ByteBufAllocator.DEFAULT, HOST, 7171));
        var called = new End(server("jdk").newHandler(ByteBufAllocator.DEFAULT));
        calling.sendTo(called);
        called.channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {21, 3, 3, 0, 2, level, code}));

        var cause = assertInstanceOf(
                SSLException.class, called.tls.handshakeFuture().cause());
        assertEquals(
                kind, TlsFailure.of(cause).map(known -> known.kind().name()).orElse("none"), cause::toString);
        calling.channel.finishAndReleaseAll();
        called.channel.finishAndReleaseAll();
    }

    /// A resumed session would show the former certificates.
    @ParameterizedTest
    @CsvSource({
        "auto, auto, TLSv1.3", "jdk, auto, TLSv1.3", "auto, jdk, TLSv1.3",
        "auto, auto, TLSv1.2", "jdk, auto, TLSv1.2", "auto, jdk, TLSv1.2"
    })
    void theHandshakeAfterAReloadUsesTheNewCertificates(String clientEngine, String serverEngine, String version)
            throws Exception {
        protocol = version;
        var client = client(clientEngine);
        var server = server(serverEngine);
        assertEquals(List.of("CN=first", "CN=first"), handshake(client, server, HOST));
        renew("second", pair("EC", 256));
        assertEquals(List.of("CN=second", "CN=second"), handshake(client, server, HOST));
    }

    @ParameterizedTest
    @CsvSource({"RSA, 2048, true", "EC, 384, true", "EC, 521, false", "EdDSA, 255, false", "RSASSA-PSS, 2048, false"})
    @Tag("slow")
    void aReloadToAnotherTypeOfKeyChoosesTheEngineAgain(String type, int bits, boolean isNative) throws Exception {
        var client = client("auto");
        var server = server("auto");
        renew("second", pair(type, bits));
        assertEquals(isNative, server.isNative());
        assertEquals(List.of("CN=second", "CN=second"), handshake(client, server, HOST));
    }

    @Test
    void aPeerWithARareKeyNeedsTheJdk() throws Exception {
        issue("server", "rare", pair("EC", 521), CertificateWriter.Use.NODE);
        serverKeys.reload();
        var client = client("auto");
        var said = handshake(client, server("auto"), HOST).getFirst();
        assertTrue(said.startsWith("the other side broke off the TLS handshake"), said);
        client.fallBackToJdk();
        assertEquals(List.of("CN=rare", "CN=first"), handshake(client, server("auto"), HOST));
    }

    /// Each certificate takes 12 KiB, so that a leak of them would be 14 MiB at least.
    @Test
    @Tag("slow")
    void reloadsLeaveNoNativeMemoryBehind() throws Throwable {
        var client = client("auto");
        var server = server("auto");
        var keys = pair("EC", 256);
        long beforeBytes = 0;
        for (int reload = -100; reload < 600; reload++) {
            beforeBytes = reload == 0 ? mallocBytes() : beforeBytes;
            var name = "n".repeat(12 << 10) + reload;
            renew(name, keys);
            assertEquals(List.of("CN=" + name, "CN=" + name), handshake(client, server, HOST));
        }
        long grownBytes = mallocBytes() - beforeBytes;
        assertTrue(grownBytes < 8 << 20, grownBytes + " bytes more");
    }

    /// Returns `uordblks` of glibc's `mallinfo2`: the bytes in use.
    @SuppressWarnings("restricted")
    private static long mallocBytes() throws Throwable {
        var linker = Linker.nativeLinker();
        var function = linker.defaultLookup().find("mallinfo2");
        assumeTrue(function.isPresent(), "needs glibc 2.33");
        var fields = MemoryLayout.structLayout(MemoryLayout.sequenceLayout(10, ValueLayout.JAVA_LONG));
        try (var arena = Arena.ofConfined()) {
            var info = (MemorySegment) linker.downcallHandle(function.orElseThrow(), FunctionDescriptor.of(fields))
                    .invoke(arena);
            return info.getAtIndex(ValueLayout.JAVA_LONG, 7);
        }
    }

    @ParameterizedTest
    @CsvSource({"TLS_AES_128_GCM_SHA256", "x25519", "RSA keySize < 3072", "include jdk.disabled.namedCurves"})
    void anAlgorithmThatTheOperatorDisabledChoosesTheJdk(String entry) throws Exception {
        handshake(client("jdk"), server("jdk"), HOST); // The JDK reads the list once, and must not see this entry.
        var name = "jdk.tls.disabledAlgorithms";
        var before = Security.getProperty(name);
        Security.setProperty(name, before + ", " + entry);
        try {
            assertChoosesTheJdk(name + " has '" + entry + "'");
        } finally {
            Security.setProperty(name, before);
        }
    }

    @Test
    void aPropertyOfTheJdksTlsChoosesTheJdk() throws Exception {
        var name = "jdk.tls.server.protocols";
        System.setProperty(name, "TLSv1.3,TLSv1.2");
        try {
            assertChoosesTheJdk(name + " is set");
        } finally {
            System.clearProperty(name);
        }
    }

    @Test
    void aPreferredSecurityProviderChoosesTheJdk() throws Exception {
        Security.insertProviderAt(new Provider("Certified", "1", "has no algorithms") {}, 1);
        try {
            assertChoosesTheJdk("the security provider Certified is installed");
        } finally {
            Security.removeProvider("Certified");
        }
    }

    private void assertChoosesTheJdk(String reason) throws SSLException {
        assertFalse(client("auto").isNative());
        assertFalse(server("auto").isNative());
        assertEquals(Optional.of(reason), server("auto").jdkSetting());
        assertTrue(server("boringssl").isNative());
    }

    @ParameterizedTest
    @CsvSource({"auto, TLSv1.3, true", "jdk, TLSv1.3, true", "auto, TLSv1.2, false", "jdk, TLSv1.2, false"})
    void aHelloThatArrivesByteByByteChoosesTheEngine(String engine, String version, boolean isNative) throws Exception {
        protocol = version;
        var hello = hello(engine);
        var port = new EmbeddedChannel(ClientHello.aggregator());
        for (byte one : hello) {
            port.writeInbound(Unpooled.wrappedBuffer(new byte[] {one}));
        }
        ByteBuf first = port.readInbound();
        var server = server("auto");

        assertEquals(isNative ? server : server.jdk(), ClientHello.choose(server, first));
        assertEquals(Unpooled.wrappedBuffer(hello), first);
        first.release();
    }

    @Test
    void aShortenedHelloIsLeftToTheJdk() throws Exception {
        var hello = Unpooled.wrappedBuffer(hello("jdk"));
        for (int length = hello.getShort(3) - 1; length >= 0; length--) {
            assertFalse(ClientHello.suitsBoringSsl(hello.setShort(3, length)));
        }
        assertFalse(ClientHello.isIncomplete(hello.setShort(3, 0xFFFF)), "an oversized record is not collected");
    }

    private byte[] hello(String engine) throws SSLException {
        var calling = new EmbeddedChannel(client(engine).newHandler(ByteBufAllocator.DEFAULT, HOST, 7171));
        var bytes = ByteBufUtil.getBytes((ByteBuf) calling.outboundMessages().element());
        calling.finishAndReleaseAll();
        return bytes;
    }

    @Test
    void anUnknownEngineIsRefused() {
        var refused = assertThrows(SSLException.class, () -> client("openssl"));
        assertEquals("weirlog.tls.engine is 'openssl', but must be 'auto', 'boringssl' or 'jdk'", refused.getMessage());
    }

    private static List<String> failures(Kind client, Kind server) {
        return List.of(client.name(), server.name());
    }

    private static KeyPair pair(String type, int bits) throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance(type);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    private TlsFiles issue(String file, String name, KeyPair keys, CertificateWriter.Use use) throws Exception {
        var begin = Instant.now().minus(Duration.ofHours(1));
        var request = new CertificateWriter.Request(
                new X500Principal("CN=" + name),
                keys.getPublic(),
                begin,
                begin.plus(Duration.ofDays(1)),
                use,
                List.of(HOST),
                List.of());
        var certificate = CertificateWriter.sign(request, CertificateWriter.Issuer.selfSigned(AUTHORITY, authority));
        var issued = new DevelopmentCa.Issued(certificate, keys.getPrivate());
        return TlsFiles.of(
                Files.writeString(folder.resolve(file + ".crt"), issued.certificatePem()),
                Files.writeString(folder.resolve(file + ".key"), issued.keyPem()),
                folder.resolve("ca.crt"));
    }

    private void renew(String name, KeyPair keys) throws Exception {
        issue("server", name, keys, CertificateWriter.Use.NODE);
        for (var ending : List.of(".crt", ".key")) {
            Files.write(folder.resolve("client" + ending), Files.readAllBytes(folder.resolve("server" + ending)));
        }
        assertInstanceOf(TlsKeys.Reload.Changed.class, serverKeys.reload());
        assertInstanceOf(TlsKeys.Reload.Changed.class, clientKeys.reload());
    }

    private TlsContext client(String engine) throws SSLException {
        return client(engine, clientKeys);
    }

    private TlsContext client(String engine, TlsKeys keys) throws SSLException {
        System.setProperty(TlsContext.ENGINE_PROPERTY, engine);
        var builder = SslContextBuilder.forClient().keyManager(keys.keyManager());
        return new TlsContext(keys, builder.trustManager(keys.trustManager()).protocols(protocol));
    }

    private TlsContext server(String engine) throws SSLException {
        System.setProperty(TlsContext.ENGINE_PROPERTY, engine);
        var builder = SslContextBuilder.forServer(serverKeys.keyManager()).clientAuth(ClientAuth.REQUIRE);
        return new TlsContext(serverKeys, builder.trustManager(serverKeys.trustManager(_ -> objection)));
    }

    /// Returns what the client and the server have learnt: the peer's name, or the failure.
    private static List<String> handshake(TlsContext client, TlsContext server, String host) throws SSLException {
        var calling = new End(client.newHandler(ByteBufAllocator.DEFAULT, host, 7171));
        var called = new End(server.newHandler(ByteBufAllocator.DEFAULT));
        do {
            calling.sendTo(called);
            called.sendTo(calling);
        } while (!calling.channel.outboundMessages().isEmpty());
        return List.of(calling.finish(), called.finish());
    }

    private static final class End extends ChannelInboundHandlerAdapter {
        private final SslHandler tls;
        private final EmbeddedChannel channel;
        private Optional<TlsFailure> failure = Optional.empty();

        End(SslHandler tls) {
            this.tls = tls;
            this.channel = new EmbeddedChannel(tls, this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            failure = failure.or(() -> TlsFailure.of(cause));
        }

        void sendTo(End other) {
            for (Object bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
                if (other.channel.isOpen()) {
                    other.channel.writeInbound(bytes);
                } else {
                    ReferenceCountUtil.release(bytes);
                }
            }
        }

        String finish() throws SSLException {
            var failed = TlsFailure.of(tls.handshakeFuture().cause())
                    .or(() -> failure)
                    .map(known -> known.kind() == Kind.OTHER
                            ? known.message()
                            : known.kind().name());
            var learnt = failed.isPresent()
                    ? failed.get()
                    : tls.engine().getSession().getPeerPrincipal().getName();
            channel.finishAndReleaseAll();
            assertFalse(ReferenceCountUtil.refCnt(tls.engine()) > 0, "the engine's native memory is still in use");
            return learnt;
        }
    }
}
