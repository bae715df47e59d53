package io.leveret.model.view;

import java.util.List;

/**
 * The work that remains on a node that is drained or about to be.
 *
 * @param leaders the number of leaders that can move to another node
 * @param shovels the number of shovels that are about to leave the node
 * @param staying the queues that no other node can currently lead
 */
public record MaintenanceView(boolean draining, int connections, long leaders, long shovels, List<String> staying) {}
