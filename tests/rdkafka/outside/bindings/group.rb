# SPDX-License-Identifier: Apache-2.0
# The program of ../languages for Ruby, with the gem rdkafka.
require "rdkafka"
require "set"

BROKERS, TOPIC, *extra = ARGV
SETTINGS = {"bootstrap.servers" => BROKERS}.merge(extra.to_h { |each| each.split("=", 2) }).transform_keys(&:to_sym)
PRODUCER = Rdkafka::Config.new("bootstrap.servers": BROKERS, debug: "generic").producer
SEEN = Set.new

class Member
  attr_reader :partitions, :records

  def initialize
    @partitions = @records = 0
    config = Rdkafka::Config.new(SETTINGS)
    config.consumer_rebalance_listener = self
    @consumer = config.consumer
    @consumer.subscribe(TOPIC)
  end

  def on_partitions_assigned(given) = @partitions += given.count

  def on_partitions_revoked(taken) = @partitions -= taken.count

  def poll
    while (message = @consumer.poll(20))
      SEEN << Integer(message.payload)
      @records += 1
    end
  end

  def close
    @consumer.close
    raise "closed with #{partitions} partitions after #{records} records" unless partitions.zero? && records.positive?
  end
end

def read(*members)
  sent = SEEN.size + 1000
  (SEEN.size...sent).map { |number| PRODUCER.produce(topic: TOPIC, payload: number.to_s, partition: number % 4) }.each(&:wait)
  members.each(&:poll) until SEEN.size == sent && members.all? { |each| each.partitions == 4 / members.size }
end

first = Member.new
read(first)
second = Member.new
read(first, second)
read(first, second)
second.close
read(first)
first.close
PRODUCER.close
raise "other records than were sent" unless SEEN == Set.new(0...4000)
puts "read #{first.records + second.records}"
