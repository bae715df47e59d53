package io.leveret.node.broker.queue;

import io.leveret.node.broker.message.MessageId;

/**
 * The position of a queue's log, and of the messages that are ready or unacknowledged.
 *
 * @param end the id of the last event, which every later message exceeds
 * @param last the highest id of a message, or {@link MessageId#ZERO} if there is none
 * @param next the lowest id of a message above the requested one, or {@link MessageId#LAST} if there is none
 */
public record QueuePosition(MessageId end, MessageId last, MessageId next) {}
