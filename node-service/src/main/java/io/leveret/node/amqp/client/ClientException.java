package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.ReplyCode;

/** Thrown when the remote broker refuses a request or the connection fails. The message never contains a password. */
public final class ClientException extends Exception {
    private final int channelReplyCode;
    private final boolean isLoginRefused;

    ClientException(String reason) {
        this(reason, 0);
    }

    ClientException(String reason, int channelReplyCode) {
        this(reason, channelReplyCode, false);
    }

    ClientException(String reason, int channelReplyCode, boolean isLoginRefused) {
        super(reason, null, false, false);
        this.channelReplyCode = channelReplyCode;
        this.isLoginRefused = isLoginRefused;
    }

    /** Returns whether the broker closed only the channel, and not the connection. */
    public boolean isChannelError() {
        return channelReplyCode != 0;
    }

    /** Returns whether the broker refused the login or access to the vhost. */
    public boolean isLoginRefused() {
        return isLoginRefused;
    }

    public boolean hasReplyCode(ReplyCode code) {
        return channelReplyCode == code.code();
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
