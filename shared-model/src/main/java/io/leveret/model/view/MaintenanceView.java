package io.leveret.model.view;

import java.util.List;

/**
 * The progress of draining a node for maintenance.
 *
 * @param draining whether the node is in maintenance mode
 * @param connections the number of client connections that are still open
 * @param leaders the number of queue leaders that have yet to move
 * @param shovels the number of shovels that have yet to move
 * @param staying the queues that no other node can currently lead
 */
public record MaintenanceView(boolean draining, int connections, long leaders, long shovels, List<String> staying) {}
