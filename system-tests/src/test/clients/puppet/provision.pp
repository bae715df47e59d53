# The resource types of the RabbitMQ module that work through rabbitmqctl and rabbitmq-plugins.
rabbitmq_plugin { ['rabbitmq_management', 'rabbitmq_federation']:
  ensure => present,
}

rabbitmq_vhost { 'shop':
  ensure => present,
}

rabbitmq_user { 'app':
  password => 'a $ecret, (too)',
  tags     => ['monitoring', 'policymaker'],
}

rabbitmq_user { 'operator':
  password => 'another',
  admin    => true,
}

rabbitmq_user { 'guest':
  ensure => absent,
}

rabbitmq_user_permissions { 'app@shop':
  configure_permission => '^orders\.',
  read_permission      => '.*',
  write_permission     => '.*',
}

rabbitmq_policy { 'ha@shop':
  pattern    => '^orders\.',
  priority   => 10,
  applyto    => 'queues',
  definition => {
    'ha-mode'      => 'exactly',
    'ha-params'    => '2',
    'ha-sync-mode' => 'automatic',
  },
}

rabbitmq_parameter { 'archive@shop':
  component_name => 'federation-upstream',
  value          => {
    'uri'     => 'amqp://',
    'expires' => '60000',
  },
}
