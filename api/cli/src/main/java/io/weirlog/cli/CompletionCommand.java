package io.weirlog.cli;

import io.weirlog.cli.support.BaseCommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(
        name = "completion",
        description = {
            "Print a script that completes commands, options, and the names of topics, groups and queues.",
            "In bash or zsh: source <(weirlog completion bash)"
        })
final class CompletionCommand extends BaseCommand {
    enum Shell {
        BASH,
        ZSH
    }

    @Parameters(paramLabel = "bash|zsh", defaultValue = "bash", description = "The shell; default bash.")
    private Shell shell = Shell.BASH;

    @Override
    public Integer call() {
        switch (shell) {
            // In zsh the script turns on completion in bash's style first.
            case BASH, ZSH ->
                streams().out().print(AutoComplete.bash("weirlog", root().commandLine()) + NameCompletion.SCRIPT);
        }
        return ExitCode.OK;
    }
}
