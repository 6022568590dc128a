package io.weirlog.cli.conformance;

/// The command that starts a driver.
///
/// @param name the heading of the driver's column in the report
/// @param command a shell command
public record DriverCommand(String name, String command) {}
