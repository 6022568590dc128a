package io.weirlog.deploy.artifact;

import io.weirlog.deploy.Libraries;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// Weirlog with a runtime of its own: image and archive are made of the same one, because making it takes long.
public final class Bundle {
    /// Other tests run beside the build.
    static final long BUILD_SECONDS = 400;

    private Bundle() {}

    /// Returns the tarball of this build. The folder of the same name beside it has its contents.
    public static Path tarball() throws InterruptedException {
        var built = Repository.ROOT.resolve("deploy/target/tarball");
        makeOnce("tarball", () -> script("deploy/tarball/build", built));
        var unpack = "t=weirlog-" + Settings.version()
                + "-linux-$(uname -m) && rm -rf $t && tar xzf $t.tar.gz && echo $t.tar.gz";
        var name = makeOnce("unpacked", () -> Run.shell(unpack, built));
        return built.resolve(name.getLast());
    }

    /// Runs a script that makes something of the bundle.
    static Run script(String script, Path argument) throws InterruptedException {
        if (script.contains("tarball")) {
            // After a change of their sources the libraries take as long as the bundle, so they get their own deadline.
            Libraries.packageIn(Repository.ROOT.resolve("deploy/target/clients"));
        }
        var builder = new ProcessBuilder(Repository.ROOT.resolve(script).toString(), argument.toString());
        builder.environment().put("WEIRLOG_BUNDLE", folder().toString());
        return Run.of(builder);
    }

    private static Path folder() throws InterruptedException {
        var build = "rm -rf deploy/target/bundle && deploy/bundle/build deploy/target/bundle";
        makeOnce("bundle", () -> Run.shell(build, Repository.ROOT));
        return Repository.ROOT.resolve("deploy/target/bundle");
    }

    @FunctionalInterface
    interface Maker {
        Run start() throws InterruptedException;
    }

    /// Runs a program once for each build of Weirlog, however many JVMs ask, and returns its output. The output is kept
    /// in `deploy/target/weirlog`, which the next build removes.
    static synchronized List<String> makeOnce(String name, Maker maker) throws InterruptedException {
        var made = Repository.ROOT.resolve("deploy/target/weirlog/" + name + ".made");
        var lock = Repository.ROOT.resolve("deploy/target/" + name + ".lock");
        try (var channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = channel.lock()) {
            if (!Files.exists(made)) {
                try (var run = maker.start()) {
                    Files.write(made, run.success(BUILD_SECONDS));
                }
            }
            return Files.readAllLines(made);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
