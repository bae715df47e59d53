# What roles do with the collection community.rabbitmq. A second run must change nothing.
- hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - community.rabbitmq.rabbitmq_plugin:
        names: rabbitmq_management,rabbitmq_shovel
    - community.rabbitmq.rabbitmq_feature_flag:
        name: queue_backup
    - community.rabbitmq.rabbitmq_vhost:
        name: shop
    - community.rabbitmq.rabbitmq_vhost_limits:
        vhost: shop
        max_queues: 100
        max_connections: 50
    - community.rabbitmq.rabbitmq_user:
        user: clerk
        password: secret
        update_password: always
        tags: management,policymaker
        permissions:
          - {vhost: shop, configure_priv: .*, read_priv: .*, write_priv: .*}
    - community.rabbitmq.rabbitmq_user_limits:
        user: clerk
        max_connections: 10
        max_channels: 20
    - community.rabbitmq.rabbitmq_policy:
        name: ha
        vhost: shop
        pattern: ^orders
        tags: {ha-mode: all, ha-sync-mode: automatic}
    - community.rabbitmq.rabbitmq_parameter:
        component: federation-upstream
        vhost: shop
        name: abroad
        value: ' {"uri": "amqp://abroad.invalid"}'
    - community.rabbitmq.rabbitmq_global_parameter:
        name: cluster_name
        value: '"shop"'
    - community.rabbitmq.rabbitmq_exchange:
        <<: &login {login_user: clerk, login_password: secret, login_port: "{{ http_port }}", vhost: shop}
        name: sales
        exchange_type: topic
    - community.rabbitmq.rabbitmq_queue:
        <<: *login
        name: orders
        message_ttl: 600000
    - community.rabbitmq.rabbitmq_binding:
        <<: *login
        name: sales
        destination: orders
        destination_type: queue
        routing_key: order.#
