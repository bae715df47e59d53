package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.ReplyCode;

/** The other broker has refused something, or the connection has failed. The message never has a password. */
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

    /** Whether the broker has closed only the channel. */
    public boolean isChannelError() {
        return channelReplyCode != 0;
    }

    /** Whether the broker does not let this user into the vhost. */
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
