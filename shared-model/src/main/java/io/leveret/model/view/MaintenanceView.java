package io.leveret.model.view;

import java.util.List;

/**
 * What is on a node that is drained, or is about to be.
 *
 * @param leaders how many can move to another node
 * @param shovels how many are about to leave the node
 * @param staying the queues that no other node can lead now
 */
public record MaintenanceView(boolean draining, int connections, long leaders, long shovels, List<String> staying) {}
