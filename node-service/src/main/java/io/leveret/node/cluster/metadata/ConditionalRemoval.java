package io.leveret.node.cluster.metadata;

import io.leveret.model.Digests;
import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.cluster.metadata.ClusterCommand.ForgetNode;
import io.leveret.node.cluster.metadata.ClusterCommand.ForgetUnchanged;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Removes a member only in the state in which the proposer has checked what would be lost with it. That state is the
 * member's boot and the placement versions of its queues. Queues that plainly do without the member are left out, so
 * that the synchronisation of their new mirrors cannot delay the removal. Deterministic.
 */
public final class ConditionalRemoval {
    private ConditionalRemoval() {}

    /** Returns the command that removes the member, unless it or one of its queues changes after this image. */
    public static ForgetUnchanged command(ClusterImage checked, NodeName member) {
        return new ForgetUnchanged(member, fingerprint(checked, member));
    }

    static Outcome apply(ClusterEdit edit, ForgetUnchanged command) {
        NodeName member = command.node();
        ClusterImage image = edit.image();
        if (image.isMember(member) && fingerprint(image, member) != command.fingerprint()) {
            return Outcome.refused(
                    RefusalKind.STALE,
                    "node " + member + " is not forgotten, because it or its queues have just changed. Try again");
        }
        if (image.isMember(member) && image.node(member) == null) {
            // The member has never been up, so it has only an address.
            edit.remove(member);
            return Outcome.DELETED;
        }
        return NodeRules.forgetNode(edit, new ForgetNode(member));
    }

    private static long fingerprint(ClusterImage image, NodeName member) {
        MessageDigest digest = Digests.sha256();
        ClusterNode node = image.node(member);
        if (node != null) {
            update(digest, node.number(), node.boot());
        }
        for (QueuePlacement placement : image.placements().values()) {
            if (placement.replica(member) != null && !isLedWithout(placement, member)) {
                update(digest, placement.incarnation(), placement.version());
            }
        }
        return ByteBuffer.wrap(digest.digest()).getLong();
    }

    /** Whether another node leads the queue, and has all the messages that the member may have. */
    private static boolean isLedWithout(QueuePlacement placement, NodeName member) {
        NodeName leader = placement.leader();
        return leader != null
                && !leader.equals(member)
                && placement.holders().contains(leader)
                && !placement.awaitedForMerge().contains(member);
    }

    private static void update(MessageDigest digest, long id, long version) {
        digest.update(
                ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(version).array());
    }
}
