package io.leveret.node.cluster.peer;

/**
 * Where a link goes on when its next connection is made.
 *
 * @param linkId the number that the called node gave to the link; 0: there is no link to go on with
 * @param receivedBytes how many bytes of frames this side has received over all connections of the link
 */
record ResumePosition(long linkId, long receivedBytes) {
    static final ResumePosition NONE = new ResumePosition(0, 0);
}
