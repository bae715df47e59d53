package io.leveret.ctl.client;

/** Thrown for an invalid command line. The arguments and the command's usage are printed after the message. */
public final class UsageException extends RuntimeException {
    private final int status;

    public UsageException(String message) {
        this(CtlException.USAGE, message);
    }

    public UsageException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public static UsageException badArgument(String detail) {
        return new UsageException(CtlException.DATA_ERROR, "Error (argument validation): Bad argument: " + detail);
    }

    public int status() {
        return status;
    }
}
