package io.weirlog.server.config;

/// Whether clients need rights.
public enum AuthMode {
    /// Any client that reaches a port may do everything.
    OFF,
    /// Everything is allowed, but requests that [#ON] would refuse are logged and counted.
    OBSERVE,
    /// A request is refused unless a rule allows it.
    ON
}
