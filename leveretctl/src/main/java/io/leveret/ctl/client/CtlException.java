package io.leveret.ctl.client;

/** Thrown when a command fails. The message is printed to standard error, and the process exits with the status. */
public final class CtlException extends RuntimeException {
    /** Incorrect usage of the command (EX_USAGE). */
    public static final int USAGE = 64;
    /** An argument is invalid, or names an object that does not exist (EX_DATAERR). */
    public static final int DATA_ERROR = 65;
    /** There is no such user (EX_NOUSER). */
    public static final int NO_USER = 67;
    /** The node refused the request or cannot be reached (EX_UNAVAILABLE). */
    public static final int UNAVAILABLE = 69;
    /** Any other error (EX_SOFTWARE). */
    public static final int SOFTWARE = 70;
    /** The command timed out (EX_TEMPFAIL). */
    public static final int TIMED_OUT = 75;

    private final int status;

    public CtlException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** Creates an exception in the standard format: the line "Error:", followed by the message. */
    public static CtlException error(int status, String message) {
        return new CtlException(status, "Error:\n" + message);
    }

    /** Creates an exception that only sets the exit status, for a command that has printed its result. */
    public static CtlException silent(int status) {
        return new CtlException(status, "");
    }

    public static CtlException noVhost(String vhost) {
        return new CtlException(DATA_ERROR, "Virtual host '" + vhost + "' does not exist");
    }

    public int status() {
        return status;
    }
}
