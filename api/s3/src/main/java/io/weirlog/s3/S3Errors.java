package io.weirlog.s3;

import io.weirlog.log.store.StoreException;
import io.weirlog.log.store.StoreException.Kind;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;

/// Translates the SDK's exceptions. It keeps neither them nor a service's own text, which may quote credentials.
final class S3Errors {
    private static final Set<Integer> RETRIABLE_STATUSES = Set.of(408, 409, 429, 500, 502, 503, 504);
    private static final Set<String> RETRIABLE_CODES = Set.of("RequestTimeout", "BadDigest", "IncompleteBody");
    private static final Set<String> GENERAL_CODES =
            Set.of("", "AccessDenied", "InvalidArgument", "InvalidRequest", "InvalidStorageClass", "NotImplemented");

    private final boolean proxied;

    S3Errors(boolean proxied) {
        this.proxied = proxied;
    }

    /// @param verb the operation, as in "cannot write"
    StoreException translate(String verb, String key, RuntimeException failure) {
        var own = cause(failure, StoreException.class);
        if (own.isPresent()) {
            return own.get();
        }
        var prefix = "cannot " + verb + " " + (key.isEmpty() ? "the bucket" : key) + ": ";
        var answer = cause(failure, AwsServiceException.class);
        if (answer.isPresent()) {
            return code(answer.get()).equals("NoSuchKey")
                    ? StoreException.missing(key)
                    : refusal(prefix, answer.get(), verb.equals("write"));
        }
        if (cause(failure, CertificateException.class).isPresent()) {
            return new StoreException(
                    Kind.REFUSED,
                    prefix
                            + "the service's certificate is untrusted, expired or for another name; check archive.s3.ca");
        }
        return new StoreException(
                Kind.RETRIABLE, prefix + unanswered(failure) + (proxied ? " (through archive.s3.proxy)" : ""));
    }

    static boolean isUnexplained(RuntimeException failure) {
        return failure instanceof AwsServiceException answer
                && !RETRIABLE_STATUSES.contains(answer.statusCode())
                && code(answer).isEmpty();
    }

    private static StoreException refusal(String prefix, AwsServiceException answer, boolean write) {
        var code = code(answer);
        boolean retriable = RETRIABLE_STATUSES.contains(answer.statusCode())
                || RETRIABLE_CODES.contains(code)
                || answer.isThrottlingException();
        var status = (answer.statusCode() + " " + code).strip();
        return new StoreException(
                retriable ? Kind.RETRIABLE : Kind.REFUSED,
                prefix + meaning(code, answer.statusCode()) + " (" + status + ")"
                        + (write ? writeAdvice(code, answer.statusCode()) : ""));
    }

    /// Suggests config keys to check, because services report a missing or unsupported header with generic error codes.
    private static String writeAdvice(String code, int status) {
        if (!GENERAL_CODES.contains(code)) {
            return "";
        }
        return switch (status) {
            case 403 -> "; the bucket may be read-only, or need archive.s3.encryption or the rights to its KMS key";
            case 400, 501 -> "; check archive.s3.checksum, archive.s3.encryption and archive.s3.storage.class";
            default -> "";
        };
    }

    private static String code(AwsServiceException answer) {
        return Optional.ofNullable(answer.awsErrorDetails())
                .map(AwsErrorDetails::errorCode)
                .filter(code -> code.matches("[A-Za-z0-9.]{1,64}"))
                .orElse("");
    }

    private static String meaning(String code, int status) {
        return switch (code) {
            case "NoSuchBucket" -> "the bucket does not exist";
            case "InvalidAccessKeyId" -> "the service does not know the access key";
            case "SignatureDoesNotMatch" -> "the secret key is wrong";
            case "ExpiredToken", "InvalidToken", "InvalidIdentityToken" -> "the token is invalid or has expired";
            case "AccessDenied" -> "the credentials lack the permission";
            case "RequestTimeTooSkewed" -> "this machine's clock differs from the service's";
            case "InvalidObjectState" -> "the object's storage class cannot be read directly";
            case "AuthorizationHeaderMalformed" -> "the bucket may be in another region; check archive.s3.region";
            default -> code.startsWith("KMS.") ? "the KMS key cannot be used" : meaning(status);
        };
    }

    private static String meaning(int status) {
        return switch (status) {
            case 301, 307 -> "the bucket is at another address; check archive.s3.region";
            case 401, 403 -> "the credentials are wrong or lack the permission";
            case 404 -> "the bucket does not exist, or archive.s3.endpoint is wrong";
            case 407 -> "the proxy demands a login, which is not supported";
            case 501 -> "the service does not support the request";
            case 429, 503 -> "the service is overloaded or unavailable";
            default -> status >= 500 ? "the service failed" : "the service refused the request";
        };
    }

    private static String unanswered(RuntimeException failure) {
        if (failure instanceof ApiCallAttemptTimeoutException
                || cause(failure, SocketTimeoutException.class).isPresent()) {
            return "the service did not answer in time";
        }
        return cause(failure, UnknownHostException.class)
                .map(unknown -> "the host is unknown: " + unknown.getMessage())
                .or(() -> cause(failure, IOException.class).map(io -> "the connection failed: " + io.getMessage()))
                .orElseGet(() -> String.valueOf(failure.getMessage()));
    }

    private static <T extends Throwable> Optional<T> cause(Throwable failure, Class<T> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }
}
