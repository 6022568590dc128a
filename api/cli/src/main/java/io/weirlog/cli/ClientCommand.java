package io.weirlog.cli;

import picocli.CommandLine.Mixin;

/// A command that connects to a cluster and prints its result as text or as JSON.
abstract class ClientCommand extends OutputCommand {
    @Mixin
    protected final BootstrapOption bootstrap = new BootstrapOption();
}
