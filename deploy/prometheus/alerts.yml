# Alerts for Leveret. They need /metrics of all nodes, with one job for each cluster: see docs/operating/monitoring.md.
groups:
  - name: leveret
    rules:
      - alert: LeveretNodeUnreachable
        expr: up == 0 and on (job, instance) max_over_time(leveret_node_running[1d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          description: >-
            Start the node if its process has ended; the last lines of its log say why it did. If it runs, check the
            network between Prometheus and its metrics port.

      - alert: LeveretNodeDown
        expr: max by (namespace, job) (leveret_cluster_nodes - leveret_cluster_nodes_up) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} lacks {{ $value }} of its nodes"
          description: >-
            "rabbitmqctl cluster_status" names them. Start them, and stop no other node until then.

      - alert: LeveretNodeNotServing
        # A standby waits beside a node that is alone in its cluster, and that is no fault.
        expr: leveret_node_running == 0 unless on (namespace, job) leveret_cluster_nodes == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The broker of {{ $labels.instance }} is stopped, or waits for other nodes"
          description: >-
            Start the other nodes, or run "rabbitmqctl start_app" on this one.

      - alert: LeveretAuthBackendDown
        expr: leveret_auth_backend_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use the authentication backend {{ $labels.backend }}"
          description: >-
            Its users may be unable to log in. The log of the node and /api/health/checks/auth-backends have the reason.

      - alert: LeveretNodePaused
        expr: leveret_node_paused == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no majority and refuses clients"
          description: >-
            Start the other nodes or repair the network; the node then resumes by itself. If they are permanently lost, see
            docs/operating/partitions.md.

      - alert: LeveretQueuesLeaderless
        expr: max by (namespace, job) (leveret_cluster_queues_leaderless) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} queues of {{ $labels.job }} have no leader"
          description: >-
            Start the node that led them: no other has all their messages. The Queues page names them. Afterwards mirror
            them with ha-sync-mode automatic.

      - alert: LeveretQueuesUnprotected
        expr: leveret_queue_unprotected > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} mirrored queues have all their messages only on {{ $labels.instance }}"
          description: >-
            Do not stop this node. Start the nodes of the mirrors, and run "rabbitmqctl sync_queue" for queues with
            ha-sync-mode manual.

      - alert: LeveretMirrorsOutOfSync
        expr: leveret_queue_mirrors - leveret_queue_mirrors_in_sync > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} mirrors of queues on {{ $labels.instance }} are not in sync"
          description: >-
            Wait if the lag falls. Otherwise start nodes that are down, end alarms, which hold synchronisation up, or
            run "rabbitmqctl sync_queue".

      - alert: LeveretMirrorsEvicted
        expr: sum by (namespace, job, mirror) (increase(leveret_mirror_evictions_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has confirmed messages without waiting for the mirrors on {{ $labels.mirror }}"
          description: >-
            They lagged, so messages were briefly on fewer disks than the policy asks for. Look for CPU throttling, long
            GC pauses, a slow disk or packet loss on that node. ha-min-in-sync sets how many copies a confirm needs.

      - alert: LeveretCommitsStalled
        expr: leveret_queue_commit_stall_seconds > 15
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A queue on {{ $labels.instance }} confirms nothing"
          description: >-
            A mirror does not respond, and the cluster cannot remove it from the in-sync set. Check that most nodes run,
            reach each other, and can write to their disks.

      - alert: LeveretLossyPromotion
        expr: increase(leveret_promotions_total{kind=~"unclean|forced"}[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} took over queues without having all their messages"
          description: >-
            Start the former leader with its data directory, and the messages come back. Set ha-promote-on-failure to
            when-synced if queues should rather wait.

      - alert: LeveretQueuesIncomplete
        expr: max by (namespace, job) (leveret_cluster_queues_incomplete) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} queues of {{ $labels.job }} may lack messages that only an absent node has"
          description: >-
            leveretctl cluster_status names the node and the queues. Start that node, and keep its disk.

      - alert: LeveretMessagesAbandoned
        expr: max by (namespace, job) (leveret_cluster_replicas_abandoned) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas of {{ $labels.job }} may have messages that their leaders lack"
          description: >-
            Start the nodes that are down. Do not reset them or delete their data, because that loses these messages.

      - alert: LeveretMessagesSetAside
        expr: leveret_messages_set_aside > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has set aside {{ $value }} messages, which no consumer gets"
          description: >-
            "leveretctl list_set_aside" on that node names their queues and the reason. Bring them back with
            restore_set_aside, or delete them with discard_set_aside: see docs/operating/recovery.md.

      - alert: LeveretQueuesPaused
        expr: sum by (namespace, job) (leveret_queue_paused) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} queues of {{ $labels.job }} are paused, and their consumers get nothing"
          description: >-
            "leveretctl list_queues name state" names them, and the timeline shows who paused them. Run
            "leveretctl resume_queue" before they fill the disk.

      - alert: LeveretReplicationLinkDown
        expr: leveret_standby_link_down == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The passive vhost {{ $labels.vhost }} of {{ $labels.job }} does not replicate"
          description: >-
            "leveretctl standby status" gives the reason. If the active cluster is lost, fail over with
            "leveretctl standby promote": see docs/operating/active-passive.md.

      - alert: LeveretReplicationLag
        expr: leveret_standby_lag_seconds > 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The passive vhost {{ $labels.vhost }} of {{ $labels.job }} lags by {{ $value }} seconds"
          description: >-
            A failover would lose the messages of that time. "leveretctl standby status --queues" names the queues.

      - alert: LeveretCopyNotComplete
        expr: leveret_standby_complete == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The passive vhost {{ $labels.vhost }} of {{ $labels.job }} still lacks the backlog"
          description: >-
            It is not a usable copy yet. "leveretctl standby status --queues" shows how many messages are waiting.

      - alert: LeveretCopySetAside
        expr: leveret_standby_messages_set_aside > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has set aside {{ $value }} messages of vhost {{ $labels.vhost }} that the other cluster lacks"
          description: >-
            They may be the last copies. "leveretctl list_set_aside" on that node names their queues: see
            docs/operating/active-passive.md.

      - alert: LeveretBridgeDown
        expr: leveret_bridges_down > 0 or leveret_cluster_bridges_invalid > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shovels, federation links or migration bridges are down on {{ $labels.instance }}"
          description: >-
            "leveretctl shovel_status", "federation_status" and "migrate status" give the reason. Messages wait at the
            source meanwhile.

      - alert: LeveretBridgeBlocked
        expr: leveret_bridges_blocked > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} bridges of kind {{ $labels.kind }} on {{ $labels.instance }} cannot deliver"
          description: >-
            The destination is full, has an alarm, or refuses a message. The status of the bridge names it. Act before the
            consumer timeout of the source, 30 minutes by default, requeues what the bridge holds.

      - alert: LeveretReplicasFaulty
        expr: leveret_replicas_faulty > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are broken or have lost messages"
          description: >-
            The page of the queue and the log have the reason. Check the disk, and see docs/operating/alarms.md.

      - alert: LeveretMemoryAlarm
        expr: rabbitmq_alarms_memory_used_watermark == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is short of memory, and all publishers are blocked"
          description: >-
            Add consumers to long queues or purge them, close leaked connections, or give the node more memory.

      - alert: LeveretDiskAlarm
        expr: rabbitmq_alarms_free_disk_space_watermark == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is short of disk space, and all publishers are blocked"
          description: >-
            Enlarge the volume, or consume or purge long queues. Delete no file in the data directory.

      - alert: LeveretDiskFilling
        expr: predict_linear(rabbitmq_disk_space_available_bytes[1h], 4 * 3600) < rabbitmq_disk_space_available_limit_bytes
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "At this rate {{ $labels.instance }} has a disk alarm within four hours"
          description: >-
            Find the queue that grows. Add consumers, enlarge the volume, or give it a policy with inherit,
            max-length-bytes and overflow reject-publish.

      - alert: LeveretDiskHanging
        expr: leveret_disk_hanging == 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is not responding"
          description: >-
            Check the storage and the log of the kernel. The node resumes by itself when the disk responds.

      - alert: LeveretSocketsRunningOut
        expr: rabbitmq_process_open_tcp_sockets / rabbitmq_process_max_tcp_sockets > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon accept no more clients"
          description: >-
            Find the application that leaks connections with "rabbitmqctl list_connections user peer_host", or raise the
            limit of open files.

      - alert: LeveretMessagesDiscarded
        expr: rate(leveret_messages_discarded_total{reason!~"unroutable|queue_auto_deleted"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Queues on {{ $labels.instance }} keep discarding messages ({{ $labels.reason }})"
          description: >-
            /metrics/detailed?family=outcome_metrics names the queues, and leveretctl message_outcomes the responsible
            setting. Change it, or set a dead-letter exchange. If the discards are intended, exclude their reason here.
      - alert: LeveretUnroutableDropped
        # In MQTT, a topic without subscribers is normal.
        expr: rate(rabbitmq_global_messages_unroutable_dropped_total{protocol!~"mqtt.*"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} publish messages that reach no queue"
          description: >-
            /metrics/detailed?family=channel_exchange_metrics names channel and exchange. Add the missing binding, or an
            alternate exchange.
