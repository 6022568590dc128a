# frozen_string_literal: true

# A producer and a worker. gRPC repeats their failed calls. docs/guides/languages.md explains them.
require 'securerandom'
require 'weirlog/v1/queue_services_pb'
require 'weirlog/v1/transactions_services_pb'

V1 = Weirlog::V1
LOGIN = { 'authorization' => "Bearer #{ENV['WEIRLOG_TOKEN']}" }.freeze

def connect(service)
  options = { 'grpc.service_config' => File.read('service_config.json'), 'grpc.per_rpc_retry_buffer_size' => 9 << 20,
              'grpc.keepalive_time_ms' => 15_000, 'grpc.keepalive_timeout_ms' => 5_000 }
  ca = ENV['WEIRLOG_TLS_CA']
  tls = ca ? GRPC::Core::ChannelCredentials.new(File.read(ca)) : :this_channel_is_insecure
  service::Stub.new(ENV.fetch('WEIRLOG_TARGET'), tls, channel_args: options)
end

# Stores each line of its input once. The first word is the key.
def produce(topic)
  stub = connect(V1::TransactionService)
  $stdin.binmode.each_line(chomp: true) do |line|
    key, _, value = line.partition(' ')
    records = [{ topic: topic, records: [{ key: key, value: value }] }]
    stub.write(V1::WriteRequest.new(request_id: SecureRandom.bytes(16), records: records), metadata: LOGIN.dup)
    puts "stored #{key} #{value}"
  end
end

# Prints the jobs of a queue. Each call settles the jobs of the call before.
def work(queue)
  stub = connect(V1::QueueService)
  done = []
  loop do
    request = V1::TakeRequest.new(queue: queue, request_id: SecureRandom.bytes(16), done: done, max_jobs: 10)
    jobs = stub.take(request, metadata: LOGIN.dup).jobs
    jobs.each { |job| puts "did #{job.record.key} #{job.record.value}" }
    done = jobs.map(&:receipt)
  end
end

abort 'usage: shop.rb produce TOPIC | shop.rb work QUEUE' unless ARGV.size == 2 && %w[produce work].include?(ARGV[0])
$stdout.sync = true
send(*ARGV)
