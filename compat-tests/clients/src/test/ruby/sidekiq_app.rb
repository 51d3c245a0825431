# Sidekiq with two queues. "sidekiq -r" loads this file as a worker; run directly, it adds jobs for JobQueue.java.
require 'sidekiq'

$stdout.sync = true

class Report
  include Sidekiq::Worker

  def perform(name)
    sleep 0.05 if name.start_with?('slow')
    $stdout.write("done #{name}\n")
  end
end

unless Sidekiq.server?
  $stdin.each_line do |line|
    _add_or_flood, queue, *names = line.split
    names.zip(%w[high low].cycle) { |name, priority| Report.set(queue: "#{queue}-#{priority}").perform_async(name) }
    puts '= OK'
  end
end
