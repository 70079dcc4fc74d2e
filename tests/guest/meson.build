# SPDX-License-Identifier: Apache-2.0
project('application', 'cpp', default_options: ['cpp_std=c++20'])
kafka = import('cmake').subproject('asio-kafka')
executable('program', 'only_producer.cpp', dependencies: kafka.dependency('asio_kafka_producer'), link_args: '-Wl,--gc-sections')
