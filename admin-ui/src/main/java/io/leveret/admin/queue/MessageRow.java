package io.leveret.admin.queue;

import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.control.SearchPattern.Match;
import io.leveret.model.view.BrowsedMessage;
import io.leveret.model.view.DeadLetterView;
import io.leveret.model.view.TailedMessage;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message in the message browser, formatted for display. {@code content} is null if it cannot be read from disk. */
public record MessageRow(
        String vhost, BrowsedMessage message, @Nullable MessageContent content, Instant now) {
    private static final int MAX_SNIPPET_CHARS = 200;

    /** A snippet skips to a match that starts later than this, because the end of its line may be cut off. */
    private static final int MAX_MATCH_OFFSET = 50;

    private static final int CONTEXT_CODE_POINTS = 15;

    static MessageRow of(String vhost, BrowsedMessage message, Instant now) {
        TailedMessage.Content content = message.content();
        return new MessageRow(vhost, message, content == null ? null : MessageContent.of(content), now);
    }

    public String number() {
        return Formats.number(message.position() + 1);
    }

    /** Returns the beginning of the body or its first match, or a placeholder if it is not text. */
    public String snippet(@Nullable Highlighter highlighter) {
        TailedMessage.Content raw = message.content();
        if (raw == null || content == null) {
            return "(cannot be read from disk)";
        }
        if (raw.payload().isBlank()) {
            return message.payloadBytes() == 0 ? "(empty)" : "(blank)";
        }
        if (content.isBase64()) {
            return "(binary)";
        }
        String text = raw.payload();
        List<Match> matches = highlighter == null ? List.of() : highlighter.find(text);
        if (!matches.isEmpty() && matches.get(0).start() > MAX_MATCH_OFFSET) {
            text = "…" + text.substring(text.offsetByCodePoints(matches.get(0).start(), -CONTEXT_CODE_POINTS));
        }
        return MessageContent.shorten(text, MAX_SNIPPET_CHARS);
    }

    /** Returns why the message was dead-lettered, or else its routing key, followed by its size. */
    public String summary() {
        DeadLetterView death = message.deadLetter();
        TailedMessage.Content raw = message.content();
        String origin = death != null ? death.summary() : raw == null ? "" : raw.routingKey();
        return (origin.isEmpty() ? "" : origin + " · ") + Formats.bytes(message.payloadBytes());
    }

    /** Returns the state, or null if the message is ready. */
    public @Nullable Pill state() {
        if (message.state().equals(BrowsedMessage.READY)) {
            return null;
        }
        Long dueAt = message.dueAtMillis();
        return Pill.of(
                isUnacked() ? "" : "busy", message.state() + (dueAt == null ? "" : ", due " + relativeTime(dueAt)));
    }

    /** Explains the reason for which the message was dead-lettered. Empty if it is unknown. */
    public String cause() {
        DeadLetterView death = message.deadLetter();
        return switch (death == null ? "" : death.reason()) {
            case "rejected" -> "A consumer rejected it, and did not ask to requeue it.";
            case "expired" -> "Its time to live ended before a consumer acked it.";
            case "maxlen" -> "The queue had reached its length limit.";
            case "delivery_limit" -> "Consumers returned it more often than the delivery limit allows.";
            default -> "";
        };
    }

    public String sourceLink() {
        DeadLetterView death = message.deadLetter();
        return death == null ? "" : Paths.queue(vhost, death.sourceQueue());
    }

    public String exchange() {
        TailedMessage.Content raw = message.content();
        return raw == null ? "" : Formats.exchange(raw.exchange());
    }

    /** Describes what has happened to the message in this queue. */
    public String history() {
        Long expiresAt = message.expiresAtMillis();
        String deliveries = message.deliveryCount() > 0
                ? " Returned " + Formats.count(message.deliveryCount(), "time") + "."
                : message.isRedelivered() ? " Marked as redelivered." : "";
        return deliveries + (expiresAt == null ? "" : " Expires " + relativeTime(expiresAt) + ".");
    }

    public boolean isTruncated() {
        TailedMessage.Content raw = message.content();
        return raw != null && raw.isCut();
    }

    public boolean isUnacked() {
        return message.state().equals(BrowsedMessage.UNACKED);
    }

    private String relativeTime(long millis) {
        return Formats.timeUntil(Instant.ofEpochMilli(millis), now);
    }
}
