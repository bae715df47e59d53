package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.List;

/** A count per message id, stored as one {@link IdBitmap} for each binary digit. Not thread-safe. */
final class IdMultiset {
    private final List<IdBitmap> digits = new ArrayList<>(0);

    int count(MessageId id) {
        int count = 0;
        for (int i = 0; i < digits.size(); i++) {
            count |= digits.get(i).contains(id) ? 1 << i : 0;
        }
        return count;
    }

    void add(MessageId id) {
        for (IdBitmap digit : digits) {
            if (digit.add(id)) {
                return;
            }
            digit.remove(id); // carry
        }
        digits.add(new IdBitmap());
        digits.get(digits.size() - 1).add(id);
    }

    /** Removes one occurrence of an id, which must be present. */
    void remove(MessageId id) {
        for (int i = 0; !digits.get(i).remove(id); i++) {
            digits.get(i).add(id); // borrow
        }
    }
}
