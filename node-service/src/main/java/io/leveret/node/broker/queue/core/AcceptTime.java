package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;

/**
 * The time at which a leader accepted a message. See {@link AcceptTimes}.
 *
 * @param oldestId no earlier message is in the queue, so the times of those can be discarded; {@link
 *     MessageId#ZERO} if it was empty
 */
public record AcceptTime(long millis, MessageId oldestId) {}
