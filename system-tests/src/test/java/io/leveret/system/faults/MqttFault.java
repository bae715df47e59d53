package io.leveret.system.faults;

/** The faults of {@link MqttFaultsIT}. A mirror is a node that leads neither of MQTT's internal queues. */
enum MqttFault {
    KILL_SESSIONS_LEADER,
    KILL_RETAINED_LEADER,
    KILL_MIRROR,
    KILL_ALL,
    FREEZE_SESSIONS_LEADER,
    FREEZE_MIRROR,
    SHORT_STALLS,
    ISOLATE_SESSIONS_LEADER,
    ISOLATE_MIRROR,
    PARTIAL_PARTITION,
    ONE_WAY_PARTITION,
    ROLLING_RESTART
}
