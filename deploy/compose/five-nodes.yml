# Adds two nodes to the cluster, one after the other. The first three go on running.
#   docker compose -f docker-compose.yml -f deploy/compose/five-nodes.yml up -d
# Paths are relative to the first of these files.
services:
  node4:
    extends: { file: deploy/compose/node.yml, service: node }
    hostname: node4
    environment:
      LEVERET_NODE_NAME: rabbit@node4
      LEVERET_CLUSTER_INTERFACE: node4
      LEVERET_INITIAL_MEMBERS: rabbit@node1=node1,rabbit@node2=node2,rabbit@node3=node3,rabbit@node4=node4
    volumes: ["node4:/var/lib/rabbitmq"]
    depends_on:
      node1: { condition: service_healthy }
  node5:
    extends: { file: deploy/compose/node.yml, service: node }
    hostname: node5
    environment:
      LEVERET_NODE_NAME: rabbit@node5
      LEVERET_CLUSTER_INTERFACE: node5
      LEVERET_INITIAL_MEMBERS: rabbit@node1=node1,rabbit@node2=node2,rabbit@node3=node3,rabbit@node4=node4,rabbit@node5=node5
    volumes: ["node5:/var/lib/rabbitmq"]
    depends_on:
      node4: { condition: service_healthy }
  prometheus:
    volumes: ["./deploy/prometheus/five-nodes.yml:/etc/prometheus/nodes.yml:ro"]
volumes:
  node4:
  node5:
