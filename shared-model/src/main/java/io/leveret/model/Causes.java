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

/**
 * Words the cause of a failure for an operator. Many exceptions of the JDK have no message, or only a path or host name, and
 * say the rest by their class. Pure.
 */
public final class Causes {
    private static final int MILLIS_PER_SECOND = 1_000;

    private Causes() {}

    /** The cause in standard terms, such as {@code /etc/secret: permission denied}. */
    public static String describe(Throwable thrown) {
        Throwable cause = unwrap(thrown);
        String message = cause.getMessage();
        if (cause instanceof FileSystemException file && file.getReason() == null) {
            return message + ": " + reason(file);
        } else if (cause instanceof UnknownHostException) {
            return "cannot resolve host " + message;
        } else if (cause instanceof CharacterCodingException) {
            return "invalid UTF-8";
        }
        return message == null ? byClass(cause) : message;
    }

    /** Such as {@code cannot read /etc/secret: permission denied}. */
    public static String cannotRead(Object path, Throwable thrown) {
        return "cannot read " + path + ": "
                + (unwrap(thrown) instanceof FileSystemException file ? reason(file) : describe(thrown));
    }

    /** Such as {@code request to rabbit@mq2 timed out after 5 s}. */
    public static String timedOut(String what, Duration timeout) {
        long millis = timeout.toMillis();
        return what + " timed out after "
                + (millis % MILLIS_PER_SECOND == 0 ? timeout.toSeconds() + " s" : millis + " ms");
    }

    /**
     * Why a request got no response.
     *
     * @param target a node or an address, without credentials
     * @param timeout that of the response, not of connecting
     */
    public static String requestFailed(Object target, Duration timeout, Throwable thrown) {
        Throwable cause = unwrap(thrown);
        if (cause instanceof HttpConnectTimeoutException) {
            return "cannot connect to " + target + ": connection timed out";
        } else if (cause instanceof ConnectException) {
            return "cannot connect to " + target + ": " + describe(cause);
        } else if (isTimeout(cause)) {
            return timedOut("request to " + target, timeout);
        }
        return "request to " + target + " failed: " + describe(cause);
    }

    /** The exception inside those that only carry it out of a stage or a lambda. */
    public static Throwable unwrap(Throwable thrown) {
        Throwable inner = thrown.getCause();
        boolean isCarrier = thrown instanceof CompletionException
                || thrown instanceof ExecutionException
                || thrown instanceof UncheckedIOException;
        return isCarrier && inner != null ? unwrap(inner) : thrown;
    }

    private static boolean isTimeout(Throwable cause) {
        return cause instanceof TimeoutException
                || cause instanceof SocketTimeoutException
                || cause instanceof HttpTimeoutException;
    }

    private static String byClass(Throwable cause) {
        if (cause instanceof ConnectException) {
            for (Throwable inner = cause; inner != null; inner = inner.getCause()) {
                if (inner instanceof UnresolvedAddressException) {
                    return "cannot resolve the host name";
                }
            }
            // The JDK's HTTP client drops the error of the operating system.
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

    private static String reason(FileSystemException file) {
        if (file.getReason() != null) {
            return file.getReason();
        } else if (file instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (file instanceof AccessDeniedException) {
            return "permission denied";
        } else if (file instanceof FileAlreadyExistsException) {
            return "file exists";
        } else if (file instanceof NotDirectoryException) {
            return "not a directory";
        } else if (file instanceof DirectoryNotEmptyException) {
            return "directory not empty";
        }
        return file.getClass().getSimpleName();
    }
}
