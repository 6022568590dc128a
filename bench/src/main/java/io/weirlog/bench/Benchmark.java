package io.weirlog.bench;

import io.weirlog.bench.cluster.Release;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// The command of one script in `bench/`. It fails by throwing an exception.
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class Benchmark implements Callable<Integer> {
    protected abstract void run() throws Exception;

    @Override
    public final Integer call() throws Exception {
        run();
        return CommandLine.ExitCode.OK;
    }

    /// Parses the options, runs, and returns the exit code.
    public final int execute(String... arguments) {
        return new CommandLine(this)
                .registerConverter(Release.class, home -> new Release(Path.of(home)))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments);
    }
}
