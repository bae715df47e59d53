# Enables MQTT on port 1883 and Web MQTT on 15675, both through HAProxy:
#   docker compose -f docker-compose.yml -f deploy/compose/mqtt.yml up -d
x-mqtt: &mqtt
  environment:
    LEVERET_MQTT: "true"
    LEVERET_WEB_MQTT: "true"
    # Anonymous clients are guest, who can log in from any host. Set this to false in the shell or in .env to refuse them.
    LEVERET_MQTT_ALLOW_ANONYMOUS:

services:
  node1: *mqtt
  node2: *mqtt
  node3: *mqtt
  balancer:
    command: haproxy -f /usr/local/etc/haproxy/haproxy.cfg -f /usr/local/etc/haproxy/mqtt.cfg
    volumes: ["./deploy/haproxy/mqtt.cfg:/usr/local/etc/haproxy/mqtt.cfg:ro"]
    ports: ["1883:1883", "15675:15675"]
