# What all nodes of docker-compose.yml and five-nodes.yml have in common.
services:
  node:
    image: leveret
    pull_policy: never
    command: node
    restart: unless-stopped
    # A node that stops hands its queues to their mirrors first.
    stop_grace_period: 60s
    environment:
      LEVERET_SECRET_FILE: /var/lib/leveret-secret/secret
      LEVERET_INITIAL_MEMBERS: rabbit@node1=node1,rabbit@node2=node2,rabbit@node3=node3
      # These come from the shell or from the file .env, if they are set there.
      LEVERET_DEFAULT_USER:
      LEVERET_DEFAULT_PASS:
      LEVERET_JAVA_OPTS:
    volumes: ["secret:/var/lib/leveret-secret:ro"]
    networks:
      # HAProxy finds all nodes under this name.
      cluster: { aliases: [nodes] }
    healthcheck:
      test: curl -fsS --noproxy '*' http://$$LEVERET_CLUSTER_INTERFACE:15681/actuator/health/readiness
      interval: 3s
      start_period: 5m
    logging:
      driver: json-file
      options: { max-size: 20m, max-file: "5" }
