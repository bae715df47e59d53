apiVersion: v2
name: leveret
description: An AMQP 0-9-1 broker cluster with mirrored queues. It takes the common values of Bitnami's chart for RabbitMQ.
type: application
version: 1.4.0
appVersion: 1.4.0
keywords: [amqp, rabbitmq, mirrored-queues]
