package io.weirlog.metadata.access;

/// The kind of principal in a rule. Users and roles have separate namespaces, so no user name gives a role's rights.
public enum PrincipalType {
    USER,
    ROLE
}
