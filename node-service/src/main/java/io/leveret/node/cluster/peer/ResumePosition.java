package io.leveret.node.cluster.peer;

/**
 * Position at which a link resumes after reconnecting.
 *
 * @param linkId the link id assigned by the accepting node, or 0 if there is no link to resume
 * @param receivedBytes the frame bytes that this side has received over all of the link's connections
 */
record ResumePosition(long linkId, long receivedBytes) {
    static final ResumePosition NONE = new ResumePosition(0, 0);
}
