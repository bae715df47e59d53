package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;

/**
 * A leader's promise to deliver only committed messages, and none beyond an id. See {@link DeliveryGate}.
 *
 * @param epoch the epoch of that leader
 * @param upTo the highest id that this leader or an earlier one may have delivered
 * @param sinceEpoch the first epoch since which every delivered message has reached all later leaders
 */
public record Reservation(long epoch, MessageId upTo, long sinceEpoch) {}
