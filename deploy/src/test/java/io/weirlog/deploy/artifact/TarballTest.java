package io.weirlog.deploy.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.JsonLogs;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.archive.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The archive runs where it is unpacked, with no Java on the machine, and installs itself.
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("side-by-side")
@Tag("long")
class TarballTest {
    private Path folder;
    private Path home;

    @BeforeAll
    void build(@TempDir Path temporary) throws Exception {
        folder = Files.createDirectories(temporary.resolve("a folder"));
        try (var build = Bundle.script("deploy/tarball/build", folder.resolve("archives"))) {
            build.success(Bundle.BUILD_SECONDS);
        }
        run("cd archives && sha256sum --check --quiet *.sha256");
        run("mkdir unpacked && tar -xzf archives/*.tar.gz -C unpacked");
        try (var unpacked = Files.list(folder.resolve("unpacked"))) {
            home = unpacked.toList().getFirst();
        }
        assertTrue(
                home.getFileName().toString().startsWith("weirlog-" + Settings.version() + "-linux-"), home::toString);
        try (var archives = Files.list(folder.resolve("archives"))) {
            for (var archive : archives.toList()) {
                System.out.println(archive.getFileName() + ": " + Files.size(archive) / 1_000_000 + " MB");
            }
        }
    }

    /// Nobody's variables but those given: no JAVA_HOME, no PATH with a Java in it.
    private List<String> run(String command) throws InterruptedException {
        var builder =
                new ProcessBuilder("env", "-i", "PATH=/usr/bin:/bin", "sh", "-c", command).directory(folder.toFile());
        try (var run = Run.of(builder)) {
            return run.success();
        }
    }

    @Test
    void itRunsWhereItIs() throws Exception {
        var weirlog = "'" + home.resolve("bin/weirlog") + "'";
        assertEquals(List.of("weirlog " + Settings.version()), run(weirlog + " --version"));
        run("ln -s " + weirlog + " link");
        assertEquals(List.of("weirlog " + Settings.version()), run("./link --version"));
        run("seq 1 1000 >lines");
        assertEquals(
                "quickstart: 1000 records written, 1000 read back, 0 lost, 0 duplicated",
                run(weirlog + " quickstart --file lines").getLast());
    }

    /// The jars in `lib` would not do, because their native code lies beside them.
    @Test
    void aProgramReadsEveryCodecOverTlsWithItsJavaLibrary(@TempDir Path own) throws Exception {
        var tls = own.resolve("tls");
        var source = Repository.ROOT.resolve("deploy/programs/src/EveryCodec.java");
        try (var node = node("WEIRLOG_JAVA_OPTS=", withTls(tls, "data.dir=" + own.resolve("data")))) {
            assertEquals(
                    List.of("NONE", "GZIP", "SNAPPY", "LZ4", "ZSTD"),
                    run("'%s/bin/java' --enable-native-access=ALL-UNNAMED -cp '%s/share/java/lib/*' '%s' %s '%s/ca.crt'"
                            .formatted(System.getProperty("java.home"), home, source, node.awaitReady(), tls)));
            node.kill();
        }
    }

    @Test
    @Needs({Tool.PYTHON_BUILD, Tool.PYTHON_GRPC})
    void itHasThePythonLibrary() throws Exception {
        run("python3 -m pip install -q --no-index --no-deps --no-cache-dir --target site '" + home + "'/"
                + documented("python", "share/python/\\S+"));
        run("PYTHONPATH=site python3 -c 'from weirlog import Client'");
    }

    @Test
    @Needs(Tool.NODE_LIBRARY)
    void itHasTheNodeLibrary() throws Exception {
        run("tar -xzf '" + home + "'/" + documented("node", "share/node/\\S+"));
        var dependencies = Repository.ROOT.resolve("api/node/node_modules");
        var load = "NODE_PATH='" + dependencies + "' node -p \"typeof require('./package').Client\"";
        try (var run = Run.shell(load, folder)) {
            assertEquals(List.of("function"), run.success());
        }
    }

    private static String documented(String guide, String path) {
        return Documents.match(
                "(" + path + ")", Documents.text(Repository.ROOT.resolve("docs/guides/" + guide + ".md")));
    }

    /// The runtime has only some of Java's modules.
    @Test
    @Needs(Tool.SEAWEEDFS)
    void itReachesABucket(@TempDir Path data) throws Exception {
        try (var service = SeaweedFs.start(data)) {
            var command = new StringBuilder("'" + home.resolve("bin/weirlog") + "' archive check");
            service.settings().forEach((key, value) -> command.append(" -c '" + key + "=" + value + "'"));
            var lines = run(command.toString());
            assertEquals(6, lines.stream().filter(line -> line.endsWith(" ok")).count(), lines::toString);
        }
    }

    @Test
    void itHasTheManualTheContractAndTheLicences() throws Exception {
        for (var file : List.of(
                "README.md",
                "share/doc/guides/install.md",
                "share/doc/internals/formats.md",
                "share/proto/weirlog/v1/quorum.proto",
                "share/proto/weirlog/v1/service_config.json",
                "runtime/legal/java.base/LICENSE")) {
            assertTrue(Files.isRegularFile(home.resolve(file)), file);
        }
        var licences = Documents.text(home.resolve("share/licenses/README.md"));
        for (var jar : Files.readAllLines(home.resolve("lib/class-path"))) {
            assertTrue(jar.startsWith("weirlog-") || licences.contains("| " + jar.replace(".jar", " | ")), jar);
        }
        run("grep -q 'Apache License' '" + home + "'/share/licenses/kafka-clients-*/LICENSE");
    }

    /// The cache is used from where the archive was unpacked, not only from where it was made.
    @Test
    void theCacheForFastStartsFits() throws Exception {
        var builder = new ProcessBuilder(home.resolve("bin/weirlog").toString(), "--version");
        builder.environment().put("WEIRLOG_JAVA_OPTS", "-XX:AOTMode=on");
        try (var run = Run.of(builder)) {
            assertEquals(List.of("weirlog " + Settings.version()), run.success());
        }
    }

    /// With `AOTMode=on` the JVM also fails if it cannot use the cache.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "WEIRLOG_JAVA_OPTS=-XX:MaxRAM=256m -XX:+UseSerialGC -XX:AOTMode=on",
                "WEIRLOG_JAVA_OPTS=-XX:MaxRAM=512m -XX:+UseSerialGC -Xmx200m -XX:AOTMode=on",
                "WEIRLOG_JAVA_OPTS=-Xms512m -XX:AOTMode=on",
                "WEIRLOG_JAVA_OPTS=-XX:+UseG1GC -XX:AOTMode=on",
                "WEIRLOG_JAVA_OPTS=-XX:+UseSerialGC -Xms8m",
                "WEIRLOG_JAVA_OPTS=-XX:+UseSerialGC -Xms32m -Xmn28m",
                "JAVA_TOOL_OPTIONS=-XX:+UseParallelGC -Xms256m"
            })
    void nodesAndCommandsStartWithAnyHeapAndCollector(String variable) throws Exception {
        var weirlog = "env '" + variable + "' '" + home.resolve("bin/weirlog") + "'";
        assertEquals(
                "weirlog " + Settings.version(), run(weirlog + " --version").getLast());
        run(weirlog + " server --help");
    }

    /// A node on ports that are free, with nothing in its environment but this.
    private Run node(String variable, String... settings) {
        var builder = new ProcessBuilder(
                "env",
                "-i",
                "PATH=/usr/bin:/bin",
                variable,
                home.resolve("bin/weirlog").toString(),
                "server");
        for (var setting : List.of("client.host=127.0.0.1", "data.dir=" + folder.resolve("data"), "http.port=off")) {
            builder.command().addAll(List.of("-c", setting));
        }
        for (var setting : settings) {
            builder.command().addAll(List.of("-c", setting));
        }
        for (var anyPort : List.of("client.port", "internal.port", "raft.port")) {
            builder.command().addAll(List.of("-c", anyPort + "=0"));
        }
        return Run.of(builder);
    }

    @Test
    void itsNodeLogsJsonIfItIsToldTo() throws Exception {
        try (var node = node("WEIRLOG_LOGGING_FORMAT=json")) {
            node.line(JsonLogs.saysReady());
            node.stop();
            JsonLogs.events(node.lines());
        }
    }

    /// By the library that lies beside the jars; where it cannot be loaded, by what Java has.
    @Test
    void itsNodeServesConnectionsByEpollWhereItCan() throws Exception {
        try (var node = node("WEIRLOG_JAVA_OPTS=")) {
            node.awaitReady();
            assertTrue(mapped(node)
                    .contains(home.resolve("native/libnetty_transport_native_epoll")
                            .toString()));
            node.kill();
        }
        try (var node = node("WEIRLOG_JAVA_OPTS=-Dio.netty.transport.noNative=true")) {
            node.awaitReady();
            assertFalse(mapped(node).contains("native/libnetty_transport_native_epoll"));
            node.kill();
        }
    }

    /// The library lies beside the jars, so no folder need be writable.
    @Test
    void itsNodeEncryptsWithBoringSsl() throws Exception {
        try (var node = node("WEIRLOG_JAVA_OPTS=", withTls(folder.resolve("tls")))) {
            node.line(line -> line.endsWith("TLS uses BoringSSL for clients and BoringSSL for replication"));
            assertTrue(mapped(node)
                    .contains(home.resolve("native/libnetty_tcnative").toString()));
            node.kill();
        }
    }

    /// Makes certificates in the folder, and returns a node's settings for them, followed by the others.
    private String[] withTls(Path tls, String... others) throws InterruptedException {
        run("'" + home.resolve("bin/weirlog") + "' tls init '" + tls + "' --node 127.0.0.1");
        var settings = Stream.of(
                "tls.mode=on",
                "tls.ca=" + tls.resolve("ca.crt"),
                "tls.certificate=" + tls.resolve("127.0.0.1.crt"),
                "tls.key=" + tls.resolve("127.0.0.1.key"));
        return Stream.concat(settings, Stream.of(others)).toArray(String[]::new);
    }

    /// The files that the process has mapped.
    private static String mapped(Run node) throws IOException {
        return Files.readString(Path.of("/proc", Long.toString(node.pid()), "maps"));
    }

    @Test
    void itInstallsItselfAndLeavesAConfigurationAlone() throws Exception {
        var install = "DESTDIR=\"$PWD/root\" '" + home.resolve("install") + "'";
        run("mkdir -p root/etc/weirlog && echo 'node.id: 7' >root/etc/weirlog/weirlog.yaml");
        run("chmod -R go+w '" + home + "'");
        run(install);
        assertEquals(List.of(), run("find root/opt ! -type l -perm /022"), "others may change what the service runs");
        var root = folder.resolve("root");
        assertEquals("node.id: 7\n", Documents.text(root.resolve("etc/weirlog/weirlog.yaml")));
        for (var file : List.of(
                "etc/systemd/system/weirlog.service",
                "etc/sysusers.d/weirlog.conf",
                "etc/sysctl.d/60-weirlog.conf",
                "etc/weirlog/weirlog.env",
                "opt/weirlog/bin/weirlog",
                "opt/weirlog/share/doc/guides/monitoring.md",
                "opt/weirlog/share/alerts/weirlog.rules.yml")) {
            assertTrue(Files.exists(root.resolve(file)), file);
        }
        assertEquals(List.of("weirlog " + Settings.version()), run("root/opt/weirlog/bin/weirlog --version"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.6.0 | node.id: 7                       | true
            0.6.0 | roles: broker                    | true
            0.6.0 | tls:~  mode: off                 | true
            0.6.0 | auth:~  mode: observe~           | false
            0.6.0 | {node.id: 7}                     | false
            0.7.0 | node.id: 7                       | false
            """)
    void onlyAKeptConfigurationOfAnOlderReleaseIsOpened(String before, String lines, boolean opened, @TempDir Path root)
            throws Exception {
        var kept = lines.replace('~', '\n');
        var file = Files.writeString(
                Files.createDirectories(root.resolve("etc/weirlog")).resolve("weirlog.yaml"), kept);
        Files.createSymbolicLink(
                Files.createDirectory(root.resolve("opt")).resolve("weirlog"), Path.of("weirlog-" + before));
        run("DESTDIR='" + root + "' '" + home.resolve("install") + "'");
        var text = Documents.text(file);
        assertEquals(kept + (opened ? "\nauth.mode: off\n" : ""), text.replaceAll("#.*\n", ""));
    }

    /// Forth and back, and over another build of the same version, from which a node may be running.
    @Test
    void itInstallsOverAnyOther() throws Exception {
        var name = "weirlog-" + Settings.version();
        run("mkdir -p versions/opt && cp -R --preserve=timestamps '" + home + "' versions/opt/" + name);
        run("echo more >>versions/opt/" + name + "/share/doc/guides/monitoring.md");
        var install = "DESTDIR=\"$PWD/versions\" ";
        var back = Repository.inlineCommands(Repository.ROOT.resolve("docs/guides/upgrading.md")).stream()
                .filter(command -> command.startsWith("sudo /"))
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < 2; i++) {
            run(install + "'" + home.resolve("install") + "'");
            assertEquals(List.of(name + "+2"), run("readlink versions/opt/weirlog"));
            run(install + back.replace("sudo /", "versions/").replace("OLDER", Settings.version()));
            assertEquals(List.of(name), run("readlink versions/opt/weirlog"));
        }
        assertEquals(List.of("weirlog", name, name + "+2"), run("ls versions/opt"));
    }

    /// In place of the machine's own, with empty folders that nobody else sees.
    @Test
    @Needs(Tool.MOUNTS)
    void itInstallsItselfAsAService() throws Exception {
        run("mkdir programs && for name in restorecon systemd-sysusers sysctl systemctl; do"
                + " printf '#!/bin/sh\\necho \"%s $*\"\\n' $name >programs/$name; chmod +x programs/$name; done");
        var places = "for place in /opt /etc /usr/local/bin; do mount -t tmpfs none $place; done";
        var lines = run("export PATH=\"$PWD/programs:$PATH\"; unshare --mount sh -e -c '" + places + "; \"$0\"' '"
                + home.resolve("install") + "'");
        var name = "/opt/weirlog-" + Settings.version();
        assertTrue(
                lines.getFirst().startsWith("restorecon -RF " + name + " /opt/weirlog /etc/weirlog "), lines::toString);
        assertEquals(
                List.of(
                        "systemd-sysusers weirlog.conf",
                        "sysctl --quiet --load /etc/sysctl.d/60-weirlog.conf",
                        "systemctl daemon-reload"),
                lines.subList(1, 4));
    }

    /// The released installer's example stays unedited if variables configure the node.
    @Test
    @Needs(Tool.MOUNTS)
    void itTakesNoBundleOverANodeThatVariablesConfigure() throws Exception {
        var node =
                "mount -t tmpfs none /etc; mkdir /etc/weirlog; echo WEIRLOG_DATA_DIR=/data >/etc/weirlog/weirlog.env";
        assertEquals(
                List.of(
                        "WEIRLOG_DATA_DIR=/data",
                        "install: /etc/weirlog/weirlog.env configures a node already: remove these lines if that node is"
                                + " not needed"),
                run("! unshare --mount sh -e -c '" + node + "; \"$0\" /dev/null' '" + home.resolve("install") + "'"));
    }

    /// Those who look for known faults in libraries need their names.
    @ParameterizedTest
    @CsvSource({"share/weirlog.cdx.json, lib", "share/java/lib.cdx.json, share/java/lib"})
    void itListsWhatIsInIt(String list, String jars) throws Exception {
        var components = Documents.objects(Documents.json(home.resolve(list)), "components");
        var listed = new TreeSet<String>();
        for (var component : components) {
            listed.add(Documents.string(component, "name") + "-" + Documents.string(component, "version"));
        }
        var unlisted = new TreeSet<>(run("ls '" + home.resolve(jars) + "'"));
        unlisted.removeIf(jar -> !jar.endsWith(".jar")
                || jar.startsWith("weirlog-")
                || listed.stream().anyMatch(jar::startsWith));
        assertEquals(Set.of(), unlisted);
        assertEquals(
                jars.equals("lib"), listed.stream().anyMatch(name -> name.startsWith("java-25")), listed::toString);
    }
}
