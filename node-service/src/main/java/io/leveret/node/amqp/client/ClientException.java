package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.ReplyCode;

/** The other broker has refused something, or the connection has failed. The message never has a password. */
public final class ClientException extends Exception {
    private final int channelCode;

    ClientException(String reason) {
        this(reason, 0);
    }

    ClientException(String reason, int channelCode) {
        super(reason, null, false, false);
        this.channelCode = channelCode;
    }

    /** Whether the broker has closed only the channel. */
    public boolean isOfChannel() {
        return channelCode != 0;
    }

    public boolean is(ReplyCode code) {
        return channelCode == code.code();
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
