package io.weirlog.bench.cluster;

import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// One `beanstalkd` or Redis on the loopback interface, which syncs its log before it answers.
public final class QueueServer extends Nodes {
    public static final String BEANSTALKD = "beanstalkd";
    public static final String REDIS = "redis-server";

    private static final String HOST = "127.0.0.1";
    private static final Polling START = new Polling(30, 10);

    private final String program;
    private final int port;

    /// @param program [#BEANSTALKD] or [#REDIS]
    public QueueServer(String program, Path folder) throws IOException {
        super(folder, 1, 1);
        this.program = program;
        this.port = port(1, 0);
    }

    public static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    @Override
    public void startAll() throws IOException, InterruptedException {
        start(1);
    }

    @Override
    public void start(int id) throws IOException, InterruptedException {
        launch(id);
        START.until(program + " listens", this::listens);
    }

    /// Each start has a new directory, and so no jobs.
    @Override
    public void launch(int id) throws IOException {
        var data = Files.createTempDirectory(folder(), "data").toString();
        var number = Integer.toString(port);
        var command = program.equals(BEANSTALKD)
                ? List.of(program, "-l", HOST, "-p", number, "-b", data, "-f0")
                : List.of(
                        program,
                        "--bind",
                        HOST,
                        "--port",
                        number,
                        "--dir",
                        data,
                        "--save",
                        "",
                        "--appendonly",
                        "yes",
                        "--appendfsync",
                        "always");
        launch(id, command, Map.of());
    }

    private boolean listens() throws IOException {
        try (var _ = new Socket(InetAddress.ofLiteral(HOST), port)) {
            return true;
        } catch (ConnectException e) {
            return false;
        }
    }

    @Override
    public String address(int id) {
        return HOST + ":" + port;
    }
}
