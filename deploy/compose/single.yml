# One node with its admin, for development: docker compose -f deploy/compose/single.yml up -d
services:
  leveret:
    build: ../..
    pull_policy: never
    image: leveret
    # The node is named after its host, and finds its data by that name.
    hostname: leveret
    restart: unless-stopped
    stop_grace_period: 60s
    environment: [LEVERET_DEFAULT_USER, LEVERET_DEFAULT_PASS, LEVERET_JAVA_OPTS]
    volumes: ["leveret:/var/lib/rabbitmq"]
    ports: ["5672:5672", "15672:15672"]
    healthcheck:
      test: curl -fsS --noproxy '*' http://127.0.0.1:15672/actuator/health/readiness && rabbitmq-diagnostics -q check_running
      interval: 10s
      start_period: 5m
volumes:
  leveret:
