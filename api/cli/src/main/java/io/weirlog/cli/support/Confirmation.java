package io.weirlog.cli.support;

import io.weirlog.common.SafeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Option;

/// The option `--yes`, and the question that it skips: asked before a step that cannot be undone or takes long.
public final class Confirmation {
    private static final int ANSWER_BYTES_MAX = 100;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    public boolean isGiven() {
        return yes;
    }

    /// @param done completes "nothing was ..."
    /// @throws CommandFailed unless `--yes` was given or the answer is yes
    public void require(Streams streams, String question, String done) throws CommandFailed {
        if (!yes && !ask(streams, question)) {
            throw declined(done);
        }
    }

    public static CommandFailed declined(String done) {
        return new CommandFailed("nothing was " + done + ": answer yes, or use --yes");
    }

    /// Prompts the user, and returns whether the answer is yes. The end of the input counts as no.
    public static boolean ask(Streams streams, String question) throws CommandFailed {
        streams.out().flush();
        streams.err().print(SafeText.ofLines(question) + " [y/N] ");
        streams.err().flush();
        try {
            var answer = new LineReader(streams.in(), ANSWER_BYTES_MAX).next();
            return answer.map(line -> new String(line, StandardCharsets.UTF_8).strip())
                    .filter(line -> line.equalsIgnoreCase("y") || line.equalsIgnoreCase("yes"))
                    .isPresent();
        } catch (IOException e) {
            throw new CommandFailed("the answer cannot be read: " + e.getMessage());
        }
    }
}
