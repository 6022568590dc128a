package io.weirlog.deploy.behaviour;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Uses the command line, and notes exit codes, records and files. Readers get a long timeout for busy machines.
///
/// In a command, `@` stands for the option with the node's address, and `~` for the folder.
record Script(String address, Path folder, EffectiveSettings settings, Results results) {
    void topics() throws ReflectiveOperationException, IOException {
        run("topic create script-new @", "");
        settings.topic("script");
        run("topic create script-new -p 2 @", "");
        run("topic describe script-missing @", "");
        run("topic create @", "");
        run("produce script-new @", "one\n\nann:three\nfour");
        run("produce script-new --format json @", "{broken\n");
        read("consume script-new --max-records 4 --timeout 1m @");
        read("consume script-new --group script --max-records 1 --timeout 1m @");
        read("consume script-new --group script --max-records 2 --timeout 1m @");

        run("topic create script-six -p 6 @", "");
        run("produce script-six --key-separator : @", "ann:1\nbob:2\ncat:3\ndan:4\n");
        var placed = run("consume script-six --max-records 4 --print key,partition --timeout 1m @", "");
        results.put("script: partitions of keys", placed.stream().sorted().toList());
        run("topic delete script-six @", "");

        run("tls init ~/tls --node localhost", "");
        try (var files = Files.list(folder.resolve("tls"))) {
            results.put(
                    "script: files of tls init",
                    files.map(Path::getFileName).sorted().toList());
        }
    }

    void queues() throws ReflectiveOperationException {
        run("queue create script-new --order-by-key @", "");
        settings.queue("script");
        run("queue create script-mail @", "");
        run("queue put script-mail ann bob cat dan @", "");
        read("queue take script-mail --timeout 1m @");
        read("queue take script-mail --settle bury --timeout 1m @");
        read("consume script-mail.dead --max-records 1 --timeout 1m @");
        run("queue work script-mail --max-jobs 1 @ -- true", "");
        run("queue work script-mail --max-jobs 1 @ -- false", "");
        run("queue describe script-missing @", "");
    }

    void schemas() throws ReflectiveOperationException, IOException {
        for (var type : List.of("int", "long", "double")) {
            Files.writeString(folder.resolve(type + ".avsc"), "{\"type\": \"" + type + "\"}");
        }
        run("schema register script-value ~/long.avsc @", "");
        run("schema check script-value ~/double.avsc @", "");
        run("schema check script-value ~/int.avsc @", "");
    }

    void trash() throws ReflectiveOperationException {
        run("topic create script-mistake -p 1 -c retention.ms=30d @", "");
        run("produce script-mistake @", "ann\nbob\n");
        run("topic delete script-mistake --yes @", "");
        run("trash restore script-mistake @", "");
        run("trash restore script-mistake --yes @", "");
        read("consume script-mistake --max-records 2 --timeout 1m @");
        run("trash restore script-missing --yes @", "");
        run("topic alter script-mistake -c retention.ms=30 @", "");
        run("topic delete script-mistake -y @", "");
        run("trash empty script-mistake @", "");
    }

    /// The folders may gain files.
    void bundles() throws ReflectiveOperationException {
        run("cluster init --out ~/cluster localhost=a", "");
        run("cluster init --out ~/cluster", "");
        run("cluster init --out ~/nowhere --renew", "");
        run("cluster unpack ~/cluster/localhost.bundle --to ~/node", "");
        for (var file : List.of(
                "cluster/admin.env",
                "cluster/admin-token",
                "cluster/metrics-token",
                "cluster/ca.crt",
                "cluster/ca.key",
                "node/weirlog.yaml")) {
            results.put("script: " + file + " exists", Files.exists(folder.resolve(file)));
        }
    }

    private void read(String command) throws ReflectiveOperationException {
        results.put(name(command) + ": output", run(command, ""));
    }

    private List<String> run(String command, String input) throws ReflectiveOperationException {
        var arguments = Stream.of(command.split(" "))
                .map(word -> word.replace("@", "--bootstrap-server=" + address).replace("~", folder.toString()))
                .toArray(String[]::new);
        var output = new ByteArrayOutputStream();
        results.put(
                name(command) + ": exit code",
                call(new ByteArrayInputStream(input.getBytes(UTF_8)), output, arguments));
        return output.toString(UTF_8).lines().toList();
    }

    private static String name(String command) {
        return "script: " + command.replace(" --timeout 1m", "").replace(" @", "");
    }

    /// Saves a JVM for each command. It needs reflection, because the releases have `Streams` in different packages.
    private static Object call(InputStream in, OutputStream out, String[] arguments)
            throws ReflectiveOperationException {
        var run = Stream.of(Class.forName("io.weirlog.cli.Main").getDeclaredMethods())
                .filter(method -> method.getName().equals("run") && method.getParameterCount() == 2)
                .findFirst()
                .orElseThrow();
        var streams = run.getParameterTypes()[0].getDeclaredMethod(
                "of", InputStream.class, OutputStream.class, OutputStream.class, boolean.class);
        run.setAccessible(true);
        streams.setAccessible(true);
        return run.invoke(null, streams.invoke(null, in, out, System.err, false), arguments);
    }
}
