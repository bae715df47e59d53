# For "promtool test rules": scenarios with several series. AlertRulesIT also checks the delay of each kind of problem.
rule_files: [../../../../deploy/prometheus/alerts.yml]
tests:
  - name: a node dies, and each alert fires once although two nodes see it
    interval: 1m
    input_series:
      - {series: 'up{job="mq",instance="a"}', values: 1 0x10}
      - {series: 'leveret_node_running{job="mq",instance="a"}', values: 1 stale}
      - {series: 'leveret_cluster_nodes{job="mq",instance="b"}', values: 3x11}
      - {series: 'leveret_cluster_nodes{job="mq",instance="c"}', values: 3x11}
      - {series: 'leveret_cluster_nodes_up{job="mq",instance="b"}', values: 3 2x10}
      - {series: 'leveret_cluster_nodes_up{job="mq",instance="c"}', values: 3 2x10}
      - {series: 'leveret_cluster_queues_leaderless{job="mq",instance="b"}', values: 0 4x10}
      - {series: 'leveret_cluster_queues_leaderless{job="mq",instance="c"}', values: 0 4x10}
      - {series: 'leveret_cluster_queues_incomplete{job="mq",instance="b"}', values: 0 1x10}
      - {series: 'leveret_cluster_queues_incomplete{job="mq",instance="c"}', values: 0 1x10}
      - {series: 'leveret_promotions_total{job="mq",instance="b",kind="unclean"}', values: 0 1x10}
      - {series: 'leveret_promotions_total{job="mq",instance="c",kind="clean"}', values: 0 1x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="LeveretNodeUnreachable"}', value: 1}
          - {labels: '{alertname="LeveretNodeDown"}', value: 1}
          - {labels: '{alertname="LeveretQueuesLeaderless"}', value: 1}
          - {labels: '{alertname="LeveretLossyPromotion"}', value: 1}
          - {labels: '{alertname="LeveretQueuesIncomplete"}', value: 1}
  - name: evictions alert once for the lagging node, and the alert ends by itself
    interval: 1m
    input_series:
      - {series: 'leveret_mirror_evictions_total{job="mq",instance="a",mirror="c"}', values: 0 0 1x30}
      - {series: 'leveret_mirror_evictions_total{job="mq",instance="b",mirror="c"}', values: 0 0 1x30}
      - {series: 'leveret_mirror_evictions_total{job="mq",instance="a",mirror="b"}', values: 4x32}
    promql_expr_test:
      - expr: count by (alertname, mirror) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="LeveretMirrorsEvicted",mirror="c"}', value: 1}
      - expr: count by (alertname, mirror) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
  - name: a node waits for its cluster
    interval: 1m
    input_series:
      - {series: 'leveret_node_running{job="mq",instance="a"}', values: 0x11}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="LeveretNodeNotServing"}', value: 1}
  - name: only the node that has set messages aside alerts
    interval: 1m
    input_series:
      - {series: 'leveret_messages_set_aside{job="mq",instance="a"}', values: 0 200x10}
      - {series: 'leveret_messages_set_aside{job="mq",instance="b"}', values: 0x11}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="LeveretMessagesSetAside",instance="a"}', value: 1}
  - name: a long pause alerts, even across a failover, and a short one does not
    interval: 1m
    input_series:
      - {series: 'leveret_queue_paused{job="long",instance="a"}', values: 1x30 0x39}
      - {series: 'leveret_queue_paused{job="long",instance="b"}', values: 0x30 1x39}
      - {series: 'leveret_queue_paused{job="short",instance="c"}', values: 0x40 1x29}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="LeveretQueuesPaused",job="long"}', value: 1}
  - name: a link that stays down or blocked alerts, and one that reconnects does not
    interval: 1m
    input_series:
      - {series: 'leveret_bridges_down{job="mq",instance="a",kind="shovel"}', values: 1x11}
      - {series: 'leveret_bridges_down{job="mq",instance="b",kind="federation"}', values: 0x8 1 1 0}
      - {series: 'leveret_bridges_blocked{job="mq",instance="c",kind="migration"}', values: 1x11}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="LeveretBridgeDown",instance="a"}', value: 1}
          - {labels: '{alertname="LeveretBridgeBlocked",instance="c"}', value: 1}
  - name: a replication link that is down, one that lags, a copy that is not complete, and one with messages set aside
    interval: 1m
    input_series:
      - {series: 'leveret_standby_link_down{job="mq",instance="a",vhost="down"}', values: 1x41}
      - {series: 'leveret_standby_lag_seconds{job="mq",instance="a",vhost="down"}', values: 0+60x41}
      - {series: 'leveret_standby_link_down{job="mq",instance="a",vhost="slow"}', values: 0x41}
      - {series: 'leveret_standby_lag_seconds{job="mq",instance="a",vhost="slow"}', values: 45x41}
      - {series: 'leveret_standby_complete{job="mq",instance="a",vhost="new"}', values: 0x41}
      - {series: 'leveret_standby_lag_seconds{job="mq",instance="a",vhost="good"}', values: 0.3x41}
      - {series: 'leveret_standby_messages_set_aside{job="mq",instance="a",vhost="lost"}', values: 100x41}
    promql_expr_test:
      - expr: count by (alertname, vhost) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="LeveretReplicationLinkDown",vhost="down"}', value: 1}
          - {labels: '{alertname="LeveretReplicationLag",vhost="down"}', value: 1}
          - {labels: '{alertname="LeveretReplicationLag",vhost="slow"}', value: 1}
          - {labels: '{alertname="LeveretCopyNotComplete",vhost="new"}', value: 1}
          - {labels: '{alertname="LeveretCopySetAside",vhost="lost"}', value: 1}
  - name: sustained discards fire, and a single burst does not
    interval: 1m
    input_series:
      - {series: 'leveret_messages_discarded_total{job="mq",instance="a",reason="maxlen"}', values: 0+5x21}
      - {series: 'leveret_messages_discarded_total{job="mq",instance="a",reason="expired"}', values: 0x16 900x4}
    promql_expr_test:
      - expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LeveretMessagesDiscarded",reason="maxlen"}', value: 1}
  - name: a standby that waits, and another program that is down, are no faults
    interval: 1m
    input_series:
      - {series: 'leveret_node_running{job="mq",instance="a"}', values: 0x11}
      - {series: 'leveret_cluster_nodes{job="mq",instance="b"}', values: 1x11}
      - {series: 'up{job="other",instance="x"}', values: 0x11}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
  - name: a million lost messages fire immediately, even on a node that has no list
    interval: 1m
    input_series:
      - {series: 'leveret_messages_discarded_total{job="mq",instance="a",reason="queue_lost"}', values: 0x9 1000000x9}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="LeveretMessagesLost"}', value: 1}
  - name: what is silenced or acknowledged fires nothing, although the counters show it
    interval: 1m
    input_series:
      - {series: 'leveret_node_running{job="mq",instance="a"}', values: 1x70}
      - {series: 'leveret_problems_unknown_nodes{job="mq",instance="a"}', values: 0x70}
      - {series: 'leveret_problems{job="mq",instance="a",kind="discarding",severity="warning"}', values: 0x70}
      - {series: 'leveret_problems{job="mq",instance="a",kind="recent_discards",severity="info"}', values: 1x70}
      - {series: 'leveret_messages_discarded_total{job="mq",instance="a",reason="expired"}', values: 0+5x70}
      - {series: 'leveret_messages_discarded_total{job="mq",instance="a",reason="queue_lost"}', values: 0x65 9x4}
      - {series: 'rabbitmq_global_messages_unroutable_dropped_total{job="mq",instance="a"}', values: 0+5x70}
      - {series: 'leveret_queue_paused{job="mq",instance="a"}', values: 1x70}
      - {series: 'leveret_cluster_queues_paused{job="mq",instance="a"}', values: 0x70}
      - {series: 'leveret_cluster_objects_discarding{job="mq",instance="a",reason="expired"}', values: 0x70}
      - {series: 'leveret_cluster_objects_discarding{job="mq",instance="a",reason="queue_lost"}', values: 0x70}
      - {series: 'leveret_cluster_objects_discarding{job="mq",instance="a",reason="unroutable"}', values: 0x70}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 70m, exp_samples: []}
  - name: during an upgrade, the diagnoses and discards of an older node fire, and the gap is reported
    interval: 1m
    input_series:
      - {series: 'leveret_node_running{job="mq",instance="new"}', values: 1x20}
      - {series: 'leveret_problems_unknown_nodes{job="mq",instance="new"}', values: 1x20}
      - {series: 'leveret_node_running{job="mq",instance="old"}', values: 1x20}
      - {series: 'leveret_queues_diagnosed{job="mq",instance="old",kind="no_consumer"}', values: 2x20}
      - {series: 'leveret_queues_diagnosed{job="mq",instance="old",kind="dead_letters_blocked"}', values: 1x20}
      - {series: 'leveret_messages_discarded_total{job="mq",instance="old",reason="maxlen"}', values: 0+5x20}
      - {series: 'rabbitmq_global_messages_unroutable_dropped_total{job="mq",instance="old"}', values: 0+5x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LeveretProblemsIncomplete"}', value: 1}
          - {labels: '{alertname="LeveretNoConsumer"}', value: 1}
          - {labels: '{alertname="LeveretDeadLettersBlocked"}', value: 1}
          - {labels: '{alertname="LeveretMessagesDiscarded"}', value: 1}
          - {labels: '{alertname="LeveretUnroutableDropped"}', value: 1}
  - name: a problem that several nodes and metrics report fires once, with the labels of release 1.3.0
    interval: 1m
    input_series:
      - {series: 'leveret_problems{job="mq",instance="a",kind="queue_down",severity="critical",cause="node_down"}', values: 4x5}
      - {series: 'leveret_problems{job="mq",instance="b",kind="queue_down",severity="critical",cause="node_down"}', values: 4x5}
      - {series: 'leveret_cluster_queues_leaderless{job="mq",instance="a"}', values: 4x5}
      - {series: 'leveret_problems{job="mq",instance="b",kind="disk_alarm",severity="critical"}', values: 1x5}
      - {series: 'rabbitmq_alarms_free_disk_space_watermark{job="mq",instance="b"}', values: 1x5}
    promql_expr_test:
      - expr: count by (alertname, cause, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="LeveretQueuesLeaderless"}', value: 1}
          - {labels: '{alertname="LeveretDiskAlarm",instance="b"}', value: 1}
  - name: a warning keeps firing while its problem becomes critical
    interval: 1m
    input_series:
      - {series: 'leveret_problems{job="mq",instance="a",kind="no_consumer",severity="warning"}', values: 1x9 stale}
      - {series: 'leveret_problems{job="mq",instance="a",kind="no_consumer",severity="critical"}', values: _x10 1x9}
    promql_expr_test:
      - expr: count by (severity, alertstate) (ALERTS)
        eval_time: 11m
        exp_samples:
          - {labels: '{severity="warning",alertstate="firing"}', value: 1}
          - {labels: '{severity="critical",alertstate="pending"}', value: 1}
  - name: a node that is cut off alerts for itself, and not for the cluster or its queues
    interval: 1m
    input_series:
      - {series: 'leveret_node_paused{job="mq",instance="a"}', values: 1x5}
      - {series: 'leveret_node_paused{job="mq",instance="b"}', values: 0x5}
      - {series: 'leveret_problems{job="mq",instance="a",kind="no_majority",severity="critical"}', values: 1x5}
      - {series: 'leveret_problems{job="mq",instance="a",kind="queue_down",severity="critical",cause="no_majority"}', values: 9x5}
      - {series: 'leveret_problems{job="mq",instance="b",kind="node_paused",severity="critical"}', values: 1x5}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="LeveretNodePaused",instance="a"}', value: 1}
  - name: occasional discards and an empty paused queue fire as in release 1.3.0, although the list has only a note
    interval: 1m
    input_series:
      - {series: 'leveret_problems_unknown_nodes{job="mq",instance="a"}', values: 0x70}
      - {series: 'leveret_problems{job="mq",instance="a",kind="recent_discards",severity="info"}', values: 2x70}
      - {series: 'leveret_messages_discarded_total{job="mq",instance="a",reason="rejected"}', values: 0x52 1x2 2x2 3x2 4x2 5x2 6x2}
      - {series: 'leveret_cluster_objects_discarding{job="mq",instance="a",reason="rejected"}', values: 1x70}
      - {series: 'leveret_messages_discarded_total{job="mq",instance="a",reason="maxlen"}', values: 0+5x70}
      - {series: 'leveret_cluster_objects_discarding{job="mq",instance="a",reason="maxlen"}', values: 0x70}
      - {series: 'rabbitmq_global_messages_unroutable_dropped_total{job="mq",instance="a",protocol="stomp"}', values: 0+1x70}
      - {series: 'leveret_cluster_objects_discarding{job="mq",instance="a",reason="unroutable"}', values: 1x70}
      - {series: 'leveret_queue_paused{job="mq",instance="a"}', values: 1x70}
      - {series: 'leveret_cluster_queues_paused{job="mq",instance="a"}', values: 1x70}
    promql_expr_test:
      - expr: count by (alertname, instance, reason, protocol) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="LeveretMessagesDiscarded",instance="a",reason="rejected"}', value: 1}
          - {labels: '{alertname="LeveretUnroutableDropped",instance="a",protocol="stomp"}', value: 1}
          - {labels: '{alertname="LeveretQueuesPaused"}', value: 1}
  - name: the alerts of a dead node keep firing when a second one dies, and their cause changes
    interval: 1m
    input_series:
      - {series: 'leveret_cluster_nodes{job="mq",instance="a"}', values: 3x40}
      - {series: 'leveret_cluster_nodes_up{job="mq",instance="a"}', values: 2x40}
      - {series: 'leveret_cluster_queues_leaderless{job="mq",instance="a"}', values: 4x40}
      - {series: 'leveret_queue_mirrors{job="mq",instance="a"}', values: 2x40}
      - {series: 'leveret_queue_mirrors_in_sync{job="mq",instance="a"}', values: 1x40}
      - {series: 'leveret_problems{job="mq",instance="a",kind="node_down",severity="critical"}', values: 1x34 stale}
      - {series: 'leveret_problems{job="mq",instance="a",kind="queue_down",severity="critical",cause="node_down"}', values: 4x34 stale}
      - {series: 'leveret_problems{job="mq",instance="a",kind="mirrors_not_synchronised",severity="warning"}', values: _x20 1x5 stale}
      - {series: 'leveret_problems{job="mq",instance="a",kind="node_down",severity="warning",cause="no_majority"}', values: _x35 2x5}
      - {series: 'leveret_problems{job="mq",instance="a",kind="queue_down",severity="critical",cause="no_majority"}', values: _x35 9x5}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="LeveretNodeDown"}', value: 1}
          - {labels: '{alertname="LeveretQueuesLeaderless"}', value: 1}
          - {labels: '{alertname="LeveretMirrorsOutOfSync",instance="a"}', value: 1}
  - name: the last copies of a passive vhost page once
    interval: 1m
    input_series:
      - {series: 'leveret_standby_messages_set_aside{job="mq",instance="a",vhost="shop"}', values: 9x10}
      - {series: 'leveret_problems{job="mq",instance="a",kind="messages_set_aside",severity="critical"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="LeveretCopySetAside",severity="critical"}', value: 1}
          - {labels: '{alertname="LeveretMessagesSetAside",severity="warning"}', value: 1}
  - name: a summary names what its alert has a label for
    interval: 1m
    input_series:
      - {series: 'leveret_standby_link_down{job="mq",instance="a",vhost="shop"}', values: 1x5}
      - {series: 'leveret_problems{job="listed",instance="b",kind="passive_link_down",severity="critical"}', values: 2x5}
    alert_rule_test:
      - alertname: LeveretReplicationLinkDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: mq, instance: a, vhost: shop, severity: critical, problem: passive_link_down}
            exp_annotations:
              summary: The passive vhost shop of mq does not replicate
              description: &description >-
                Repair the connection to the active cluster. If that cluster is lost, promote this one.
                "leveretctl problems" has the evidence. See docs/operating/active-passive.md#monitor-the-lag.
          - exp_labels: {job: listed, severity: critical, problem: passive_link_down}
            exp_annotations: {summary: "listed: 2 passive vhosts do not replicate", description: *description}
