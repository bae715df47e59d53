# Makes the third node a witness, which votes and has no queues: see docs/operating/clustering.md. For a new cluster:
#   docker compose -f docker-compose.yml -f deploy/compose/witness.yml up -d
services:
  node3:
    environment: { LEVERET_ROLE: witness, LEVERET_JAVA_OPTS: -Xmx64m }
  admin:
    environment: { LEVERET_NODES: "node1:15681,node2:15681" }
