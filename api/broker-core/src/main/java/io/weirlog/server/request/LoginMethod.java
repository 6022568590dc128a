package io.weirlog.server.request;

/// How a user has logged in. It decides whether the user may change their own credentials.
public enum LoginMethod {
    /// The client authenticated by the password, in plain text or by SCRAM, or by a session token that counts as it.
    PASSWORD,
    /// The client authenticated by another session token, or by any session token at the Kafka port.
    SESSION,
    /// The client authenticated by a token that the metadata hold.
    TOKEN,
    /// The client authenticated by the token in `auth.admin.token.file`. The rights of a super user come from this
    /// method, not from the name.
    ADMIN_TOKEN,
    /// The client authenticated by a token of an OpenID provider.
    OPENID,
    CERTIFICATE,
    KERBEROS,
    /// The client did not log in, and acts as its listener's user.
    LISTENER,
    /// The client authenticated at another broker, which has also authorized the request.
    FORWARDED
}
