package io.leveret.node.broker.browse;

import io.leveret.node.broker.message.MessageId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between message ids and the strings that users see. Those start with the queue's incarnation, because every
 * queue numbers its messages alike, and an id must never select a message of another or a redeclared queue.
 */
public record MessageIdFormat(long incarnation) {
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18})-([0-8]?[0-9]{1,18})-([0-9]{1,18})");

    public String format(MessageId id) {
        return incarnation + "-" + id.epoch() + "-" + id.index();
    }

    /** @throws IllegalArgumentException with a message for the user, which does not repeat the text */
    public MessageId parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("invalid message id. Use the field 'id' that the message browser shows,"
                    + " or search for the property with the filter message_id");
        }
        if (Long.parseLong(parts.group(1)) != incarnation) {
            throw new IllegalArgumentException(
                    "a message id belongs to another queue, or to a deleted one of this name. List the messages again");
        }
        return new MessageId(Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)));
    }
}
