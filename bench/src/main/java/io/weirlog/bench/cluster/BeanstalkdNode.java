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

/// One `beanstalkd` that syncs its log before it answers.
public final class BeanstalkdNode extends Nodes {
    public static final String PROGRAM = "beanstalkd";

    private static final String HOST = "127.0.0.1";
    private static final Polling START = new Polling(30, 10);

    private final int port;

    public BeanstalkdNode(Path folder) throws IOException {
        super(folder, 1, 1);
        this.port = port(1, 0);
    }

    public static boolean isInstalled() {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, PROGRAM)));
    }

    @Override
    public void startAll() throws IOException, InterruptedException {
        start(1);
    }

    @Override
    public void start(int id) throws IOException, InterruptedException {
        launch(id);
        START.until(PROGRAM + " listens", this::listens);
    }

    @Override
    public void launch(int id) throws IOException {
        launch(
                id,
                List.of(PROGRAM, "-l", HOST, "-p", Integer.toString(port), "-b", folder().toString(), "-f0"),
                Map.of());
    }

    private boolean listens() throws IOException {
        try (var _ = connect()) {
            return true;
        } catch (ConnectException e) {
            return false;
        }
    }

    public Socket connect() throws IOException {
        return new Socket(InetAddress.ofLiteral(HOST), port);
    }

    @Override
    public String address(int id) {
        return HOST + ":" + port;
    }
}
