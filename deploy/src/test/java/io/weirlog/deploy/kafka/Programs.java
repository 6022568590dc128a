package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.fixture.Await.Condition;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Programs in processes of their own, with the libraries that they were written for.
final class Programs {
    static final Path HOME = Repository.ROOT.resolve("deploy/programs");
    /// Kafka Streams and Kafka Connect with all that they need.
    static final String CURRENT = HOME.resolve("target/lib") + "/*";
    /// The classes behind `kafka-console-producer` and `kafka-console-consumer`.
    static final String CONSOLE = CURRENT + File.pathSeparator + HOME.resolve("target/console") + "/*";
    /// `deploy/programs/fetch` lays out this one and the next two.
    static final String FLINK = HOME.resolve("target/flink") + "/*";
    /// Spring Boot with Spring Kafka.
    static final String SPRING = HOME.resolve("target/spring") + "/*";
    /// MirrorMaker and Kafka's broker.
    static final String MIRROR = HOME.resolve("target/mirror") + "/*";
    /// All that Weirlog ships, with its own Java client.
    static final String WEIRLOG = Repository.ROOT.resolve("deploy/target/weirlog/lib") + "/*";

    /// What Kafka's clients need besides themselves.
    private static final List<String> CODECS = List.of("zstd-jni-", "lz4-java-", "snappy-java-", "slf4j-api-");

    private Programs() {}

    /// The Java clients that Weirlog itself has, and nothing else of it.
    static String currentClients() throws IOException {
        return clients(Repository.ROOT.resolve("deploy/target/weirlog/lib"));
    }

    /// Those of Kafka 3.
    static String olderClients() throws IOException {
        return clients(HOME.resolve("target/older"));
    }

    private static String clients(Path folder) throws IOException {
        var codecs = Repository.ROOT.resolve("deploy/target/weirlog/lib");
        return Stream.concat(jars(folder, List.of("kafka-clients-")), jars(codecs, CODECS))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static Stream<String> jars(Path folder, List<String> beginnings) throws IOException {
        try (var files = Files.list(folder)) {
            return files
                    .filter(file ->
                            beginnings.stream().anyMatch(file.getFileName().toString()::startsWith))
                    .map(Path::toString)
                    .toList()
                    .stream();
        }
    }

    /// @param main a class, or a source file of `deploy/programs`
    static Run java(String classPath, String main, String... arguments) {
        return javaOn(List.of(), classPath, main, arguments);
    }

    /// @param host what runs a command on the host that the program is to run on
    static Run javaOn(List<String> host, String classPath, String main, String... arguments) {
        var command = new ArrayList<>(host);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                classPath,
                main.endsWith(".java") ? HOME.resolve("src").resolve(main).toString() : main));
        command.addAll(List.of(arguments));
        return Run.of(new ProcessBuilder(command));
    }

    /// Waits for a line that contains the text. Input that arrives before would only slow the program's start down.
    static Run started(Run program, String text) throws InterruptedException {
        try {
            program.line(line -> line.contains(text));
        } catch (InterruptedException | AssertionError e) {
            program.close();
            throw e;
        }
        return program;
    }

    /// Runs any other program, in `deploy/programs`.
    ///
    /// @param prefix what runs the command, for example with its input redirected
    static Run command(List<String> prefix, String words) {
        var command = new ArrayList<>(prefix);
        command.addAll(List.of(words.split(" ")));
        return Run.of(new ProcessBuilder(command).directory(HOME.toFile()));
    }

    /// Waits for something that the program is to bring about, and fails at once if it ends.
    static <E extends Exception> void awaitWhileAlive(Run program, Condition<E> condition) throws E {
        await(program::output, () -> {
            assertTrue(program.isAlive(), program::output);
            return condition.holds();
        });
    }

    /// Kills a program (-9) while the condition holds. The program stands still during each check.
    static void killWhen(Run program, Condition<Exception> condition) throws Exception {
        awaitWhileAlive(program, () -> {
            program.pause();
            var holds = condition.holds();
            if (!holds) {
                program.resume();
            }
            return holds;
        });
        program.kill();
    }
}
