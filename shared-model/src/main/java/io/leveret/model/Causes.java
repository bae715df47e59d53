package io.leveret.model;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Describes exceptions for operators, since many JDK exceptions carry only a path or no message. Deterministic. */
public final class Causes {
    private static final int MILLIS_PER_SECOND = 1_000;

    private Causes() {}

    /** Describes the cause, for example {@code /etc/secret: permission denied}. */
    public static String describe(Throwable error) {
        Throwable cause = unwrap(error);
        String message = cause.getMessage();
        if (cause instanceof FileSystemException fileError && fileError.getReason() == null) {
            return message + ": " + reason(fileError);
        } else if (cause instanceof UnknownHostException) {
            return "cannot resolve host " + message;
        } else if (cause instanceof CharacterCodingException) {
            return "invalid UTF-8";
        }
        return message == null ? describeByClass(cause) : message;
    }

    /** Returns a message such as {@code cannot read /etc/secret: permission denied}. */
    public static String cannotRead(Object path, Throwable error) {
        return "cannot read " + path + ": "
                + (unwrap(error) instanceof FileSystemException fileError ? reason(fileError) : describe(error));
    }

    /** Returns a message such as {@code request to rabbit@mq2 timed out after 5 s}. */
    public static String timedOut(String operation, Duration timeout) {
        long millis = timeout.toMillis();
        return operation + " timed out after "
                + (millis % MILLIS_PER_SECOND == 0 ? timeout.toSeconds() + " s" : millis + " ms");
    }

    /**
     * Describes why a request got no response. {@code target} must not hold credentials, and {@code timeout} is the
     * response timeout, not the connect timeout.
     */
    public static String requestFailed(Object target, Duration timeout, Throwable error) {
        Throwable cause = unwrap(error);
        if (cause instanceof HttpConnectTimeoutException) {
            return "cannot connect to " + target + ": connection timed out";
        } else if (cause instanceof ConnectException) {
            return "cannot connect to " + target + ": " + describe(cause);
        } else if (isTimeout(cause)) {
            return timedOut("request to " + target, timeout);
        }
        return "request to " + target + " failed: " + describe(cause);
    }

    /** Strips the wrapper exceptions that futures and lambdas add, and returns the underlying cause. */
    public static Throwable unwrap(Throwable error) {
        Throwable inner = error.getCause();
        boolean isWrapper = error instanceof CompletionException
                || error instanceof ExecutionException
                || error instanceof UncheckedIOException;
        return isWrapper && inner != null ? unwrap(inner) : error;
    }

    private static boolean isTimeout(Throwable cause) {
        return cause instanceof TimeoutException
                || cause instanceof SocketTimeoutException
                || cause instanceof HttpTimeoutException;
    }

    private static String describeByClass(Throwable cause) {
        if (cause instanceof ConnectException) {
            for (Throwable inner = cause; inner != null; inner = inner.getCause()) {
                if (inner instanceof UnresolvedAddressException) {
                    return "cannot resolve the host name";
                }
            }
            // The JDK's HTTP client discards the underlying OS error, so the exact cause is unknown.
            return "connection refused or host unreachable";
        } else if (isTimeout(cause)) {
            return "timed out";
        } else if (cause instanceof EOFException) {
            return "unexpected end of stream";
        } else if (cause instanceof ClosedChannelException) {
            return "connection or file already closed";
        }
        return cause.getClass().getSimpleName();
    }

    private static String reason(FileSystemException fileError) {
        if (fileError.getReason() != null) {
            return fileError.getReason();
        } else if (fileError instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (fileError instanceof AccessDeniedException) {
            return "permission denied";
        } else if (fileError instanceof FileAlreadyExistsException) {
            return "file exists";
        } else if (fileError instanceof NotDirectoryException) {
            return "not a directory";
        } else if (fileError instanceof DirectoryNotEmptyException) {
            return "directory not empty";
        }
        return fileError.getClass().getSimpleName();
    }
}
