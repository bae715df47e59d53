# Three nodes, an admin, and HAProxy in front of the nodes: `docker compose up -d`. See docs/install/docker.md.
# AMQP is on port 5672, and the management UI is on 15672. 5673 and 5674 reach node2 and node3 without HAProxy.
# The ports between the nodes are not published.
x-node: &node
  extends: { file: deploy/compose/node.yml, service: node }
  depends_on:
    secret: { condition: service_completed_successfully }
x-after-nodes: &after-nodes
  restart: unless-stopped
  depends_on:
    node1: { condition: service_healthy }
    node2: { condition: service_healthy }
    node3: { condition: service_healthy }

services:
  # Builds the image, stores the secret of the cluster, takes over volumes of release 0.1.0, and ends.
  secret:
    build: .
    pull_policy: never
    image: leveret
    user: root
    command: prepare-volumes /var/lib/leveret-secret/secret /volumes
    environment: [LEVERET_SECRET]
    volumes:
      - secret:/var/lib/leveret-secret
      - node1:/volumes/node1
      - node2:/volumes/node2
      - node3:/volumes/node3
      - admin:/volumes/admin
    tmpfs: [/var/lib/rabbitmq]
    network_mode: none

  node1:
    <<: *node
    hostname: node1
    environment: { LEVERET_NODE_NAME: rabbit@node1, LEVERET_CLUSTER_INTERFACE: node1 }
    volumes: ["node1:/var/lib/rabbitmq"]
  node2:
    <<: *node
    hostname: node2
    environment: { LEVERET_NODE_NAME: rabbit@node2, LEVERET_CLUSTER_INTERFACE: node2 }
    volumes: ["node2:/var/lib/rabbitmq"]
    ports: ["5673:5672"]
  node3:
    <<: *node
    hostname: node3
    environment: { LEVERET_NODE_NAME: rabbit@node3, LEVERET_CLUSTER_INTERFACE: node3 }
    volumes: ["node3:/var/lib/rabbitmq"]
    ports: ["5674:5672"]

  admin:
    <<: *after-nodes
    image: leveret
    pull_policy: never
    command: admin
    environment:
      LEVERET_SECRET_FILE: /var/lib/leveret-secret/secret
      LEVERET_NODES: node1:15681,node2:15681,node3:15681
    volumes: ["admin:/var/lib/rabbitmq", "secret:/var/lib/leveret-secret:ro"]
    networks: [cluster]
    ports: ["15672:15672"]
    healthcheck:
      test: curl -fsS --noproxy '*' http://127.0.0.1:15672/actuator/health/readiness
      interval: 3s
      start_period: 5m

  balancer:
    <<: *after-nodes
    image: haproxy:2.8-alpine
    # The image's own signal would wait until all clients have left.
    stop_signal: SIGTERM
    volumes: ["./deploy/haproxy/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    networks: [cluster]
    ports: ["5672:5672"]

  # These two start with `docker compose --profile monitoring up -d`. They ask for no login, so only this machine reaches them.
  prometheus:
    profiles: [monitoring]
    image: prom/prometheus:v2.53.0
    restart: unless-stopped
    volumes:
      - ./deploy/prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./deploy/prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
      - ./deploy/prometheus/three-nodes.yml:/etc/prometheus/nodes.yml:ro
      - prometheus:/prometheus
    networks: [cluster]
    ports: ["127.0.0.1:9090:9090"]
  grafana:
    profiles: [monitoring]
    image: grafana/grafana:11.1.0
    restart: unless-stopped
    depends_on: [prometheus]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/leveret.json
    volumes:
      - ./deploy/grafana/provisioning/datasources:/etc/grafana/provisioning/datasources:ro
      - ./deploy/grafana/provisioning/dashboards:/etc/grafana/provisioning/dashboards:ro
      - ./deploy/grafana/leveret.json:/etc/grafana/dashboards/leveret.json:ro
      - grafana:/var/lib/grafana
    networks: [cluster]
    ports: ["127.0.0.1:3000:3000"]

networks:
  cluster:
volumes:
  secret:
  node1:
  node2:
  node3:
  admin:
  prometheus:
  grafana:
