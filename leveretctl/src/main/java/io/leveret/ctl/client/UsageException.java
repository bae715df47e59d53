package io.leveret.ctl.client;

/** The command line is wrong. The message is followed by the given arguments and the usage of the command. */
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
