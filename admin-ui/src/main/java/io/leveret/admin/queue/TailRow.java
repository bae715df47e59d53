package io.leveret.admin.queue;

import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.TailedMessage;
import org.jspecify.annotations.Nullable;

/** A message from the tail of a queue, formatted for display. */
public record TailRow(TailedMessage message) {
    public Pill state() {
        return Pill.of("", message.state());
    }

    public String head() {
        TailedMessage.Content content = message.content();
        String size = Formats.bytes(message.payloadBytes());
        if (content == null) {
            return size + " on disk, not read for this page";
        }
        return "Exchange " + Formats.exchange(content.exchange()) + ", key “" + content.routingKey() + "”, " + size
                + (content.isCut() ? ", only the beginning" : "")
                + (content.payloadEncoding().equals("base64") ? ", shown as base64" : "");
    }

    public @Nullable MessageContent content() {
        TailedMessage.Content content = message.content();
        return content == null ? null : MessageContent.of(content);
    }
}
