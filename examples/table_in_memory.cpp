// SPDX-License-Identifier: Apache-2.0
// Loads a compacted topic into an in-memory table before the first lookup, then keeps the table up to date.
#include <chrono>
#include <iostream>
#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace {

class price_table {
 public:
  explicit price_table(const std::string& brokers)
      : consumer_({.bootstrap_servers = brokers, .log = kafka::log_to_stderr}) {
    const auto remember = [this](const kafka::record_view& change) { apply(change); };
    consumer_.assign_topics({"prices"}, kafka::position::oldest());
    consumer_.catch_up(remember);
    follower_ = std::jthread([this, remember](const std::stop_token& stop) {
      kafka::error failure;
      consumer_.run(remember, failure, stop);
      if (failure) std::cerr << failure.what() << '\n';
    });
  }

  [[nodiscard]] std::optional<std::string> find(const std::string& article) const {
    const std::lock_guard lock(mutex_);
    const auto found = prices_.find(article);
    return found == prices_.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  void apply(const kafka::record_view& change) {
    const std::lock_guard lock(mutex_);
    if (change.value().is_null()) {
      prices_.erase(change.key().str());  // a tombstone
    } else {
      prices_[change.key().str()] = change.value().str();
    }
  }

  mutable std::mutex mutex_;
  std::map<std::string, std::string> prices_;
  kafka::consumer consumer_;
  std::jthread follower_;  // declared last so that it is joined first
};

}  // namespace

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::admin admin({.bootstrap_servers = brokers});
  for (const kafka::topic_result& topic :
       admin.create_topics({{.name = "prices", .partitions = 3, .configs = {{"cleanup.policy", "compact"}}}})) {
    if (topic.failure && topic.failure != kafka::broker_errc::topic_already_exists) throw topic.failure;
  }
  kafka::producer producer({.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  producer.send("prices", "apple", "1.20");
  producer.send("prices", "pear", "1.50");
  producer.send("prices", "plum", "3.00");
  producer.send("prices", "apple", "1.30");
  producer.send("prices", "plum", nullptr);

  const price_table prices(brokers);
  std::cout << "apple " << prices.find("apple").value_or("?") << ", plum " << prices.find("plum").value_or("?") << '\n';
  producer.send("prices", "pear", "1.60");
  while (prices.find("pear") != "1.60") std::this_thread::sleep_for(std::chrono::milliseconds(1));
  std::cout << "pear 1.60\n";
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
