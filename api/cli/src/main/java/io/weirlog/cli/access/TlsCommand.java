package io.weirlog.cli.access;

import picocli.CommandLine.Command;

@Command(
        name = "tls",
        description = "Create certificates for development and tests.",
        subcommands = {TlsInitCommand.class})
public final class TlsCommand {}
