package io.leveret.model.view;

import java.util.List;

/**
 * The progress of draining a node for maintenance. {@code leaders} and {@code shovels} count the queue leaders and
 * shovels that have yet to move. {@code staying} lists the queues that no other node can currently lead.
 */
public record MaintenanceView(boolean draining, int connections, long leaders, long shovels, List<String> staying) {}
