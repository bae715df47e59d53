package io.leveret.system.endurance;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * One publish of a numbered message. The number determines its content, and how consumers treat it.
 *
 * @param attempt distinguishes a resend from a redelivery
 */
record Message(Flow flow, long number, int attempt) {
    private static final int MAX_HEADER_BYTES = 64;
    /** Few enough for most retries to have a successor waiting, and prime, so that all groups have failing messages. */
    static final int GROUPS = 37;

    /** @throws IllegalArgumentException if any byte differs from what was published */
    static Message decode(byte[] body) {
        String header = new String(body, 0, Math.min(body.length, MAX_HEADER_BYTES), US_ASCII);
        String[] fields = header.split(" ", 4);
        if (fields.length == 4) {
            Message message =
                    new Message(Flow.valueOf(fields[0]), Long.parseLong(fields[1]), Integer.parseInt(fields[2]));
            if (Arrays.equals(body, message.encode())) {
                return message;
            }
        }
        throw new IllegalArgumentException("corrupt body of " + body.length + " bytes: " + header);
    }

    byte[] encode() {
        SplittableRandom random = new SplittableRandom(number);
        byte[] body = new byte[MAX_HEADER_BYTES + random.nextInt(maxPaddingBytes())];
        random.nextBytes(body);
        byte[] header = (flow + " " + number + " " + attempt + " ").getBytes(US_ASCII);
        System.arraycopy(header, 0, body, 0, header.length);
        return body;
    }

    private int maxPaddingBytes() {
        if (flow.has(Flow.Trait.LARGE)) {
            return number % 100 == 0 ? 12 << 20 : 512 << 10;
        }
        if (number % 997 == 0) {
            return 512 << 10;
        }
        return flow.has(Flow.Trait.BACKLOG) ? 8 << 10 : 1 << 10;
    }

    String id() {
        return flow + "-" + number;
    }

    /** Returns the group key, which all messages have, and only some queues use. */
    String group() {
        return flow + "-group-" + number % GROUPS;
    }

    Message nextAttempt() {
        return new Message(flow, number, attempt + 1);
    }

    /** Whether consumers always requeue it. */
    boolean isPoison() {
        return flow.has(Flow.Trait.RETRY) && number % 50 == 10;
    }

    /** Whether consumers reject it without requeueing. */
    boolean isInvalid() {
        return flow.has(Flow.Trait.RETRY) && number % 50 == 20;
    }

    boolean hasExpiration() {
        return flow.has(Flow.Trait.EXPIRATION) && number % 10 == 0;
    }
}
