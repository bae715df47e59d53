package io.leveret.node.amqp.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An error that closes a channel or a connection. The client receives it in channel.close or connection.close. */
public final class AmqpException extends RuntimeException {
    private static final int MAX_TEXT_BYTES = 255;
    private static final int TRUNCATED_TEXT_BYTES = 252;

    private final Scope scope;
    private final ReplyCode code;
    private final int classId;
    private final int methodId;

    /** Creates an error. The class and method ids identify the AMQP method that failed, or are 0 if there is none. */
    public AmqpException(Scope scope, ReplyCode code, String reason, int classId, int methodId) {
        super(reason, null, false, false);
        this.scope = scope;
        this.code = code;
        this.classId = classId;
        this.methodId = methodId;
    }

    public static AmqpException connection(ReplyCode code, String reason) {
        return new AmqpException(Scope.CONNECTION, code, reason, 0, 0);
    }

    public static AmqpException channel(ReplyCode code, String reason) {
        return new AmqpException(Scope.CHANNEL, code, reason, 0, 0);
    }

    /** Returns a copy of this error that names the method which caused it. */
    public AmqpException withMethod(int newClassId, int newMethodId) {
        return new AmqpException(scope, code, reason(), newClassId, newMethodId);
    }

    public Scope scope() {
        return scope;
    }

    public ReplyCode code() {
        return code;
    }

    public int classId() {
        return classId;
    }

    public int methodId() {
        return methodId;
    }

    /** Returns the reply text for the close method: the code's name and the reason, truncated to fit a short string. */
    public String replyText() {
        String text = code.name() + " - " + reason();
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        if (utf8.length <= MAX_TEXT_BYTES) {
            return text;
        }
        int end = TRUNCATED_TEXT_BYTES;
        while ((utf8[end] & 0xc0) == 0x80) {
            end--; // avoid splitting a multi-byte character
        }
        return new String(Arrays.copyOf(utf8, end), StandardCharsets.UTF_8) + "...";
    }

    private String reason() {
        String reason = getMessage();
        return reason == null ? "" : reason;
    }

    /** Whether the error closes only the channel or the whole connection. */
    public enum Scope {
        CHANNEL,
        CONNECTION
    }
}
