package io.weirlog.server.request;

/// How a user has logged in. It decides whether the user may change their own credentials.
public enum LoginMethod {
    /// By the password, in plain text or by SCRAM, or by a session token in its first minute.
    PASSWORD,
    /// By an older session token, or by any session token at the Kafka port.
    SESSION,
    /// By a token that the metadata hold.
    TOKEN,
    /// By the token in `auth.admin.token.file`. The rights of a super user come from this method, not from the name.
    ADMIN_TOKEN,
    /// By a token of an OpenID provider.
    OPENID,
    CERTIFICATE,
    /// At another broker, which has also authorized the request.
    FORWARDED
}
