// SPDX-License-Identifier: Apache-2.0
#include "examples/stage.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <sstream>
#include <utility>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

std::string path_of(const std::string& example) {
  return KAFKA_EXAMPLES_FOLDER "/example_" + example;
}

std::string int16_field(std::size_t number) {
  return {static_cast<char>(number >> 8U), static_cast<char>(number)};
}

std::string string_field(const std::string& text) {
  return int16_field(text.size()) + text;
}

/// Sends version 1 of LeaveGroup, because the admin client removes only static members. Ignores the response.
void leave_group(std::uint16_t port, const std::string& group, const std::string& member) {
  const std::string header = int16_field(static_cast<std::size_t>(api_key::leave_group)) + int16_field(1) +
                             std::string(4, '\0') + string_field("test");
  const std::string request = int16_field(0) + string_field(header + string_field(group) + string_field(member));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  std::memcpy(&address.sin_port, int16_field(port).data(), sizeof address.sin_port);
  ::inet_pton(AF_INET, "127.0.0.1", &address.sin_addr);
  const int connection = ::socket(AF_INET, SOCK_STREAM, 0);
  char first = 0;
  CHECK((::connect(connection, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
         ::write(connection, request.data(), request.size()) > 0 && ::read(connection, &first, 1) == 1));
  ::close(connection);
}

}  // namespace

bool is_built(const std::string& example) {
  return std::filesystem::exists(path_of(example));
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

example_process::example_process(const std::string& example, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), path_of(example));
  std::vector<char*> words;
  words.reserve(arguments.size() + 1);
  for (std::string& word : arguments) words.push_back(word.data());
  words.push_back(nullptr);
  const std::string output = folder_.at("output");
  const std::string errors = folder_.at("errors");
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, output.c_str(), O_WRONLY | O_CREAT, 0600);
  ::posix_spawn_file_actions_addopen(&files, STDERR_FILENO, errors.c_str(), O_WRONLY | O_CREAT, 0600);
  const int failure = ::posix_spawn(&id_, words[0], &files, nullptr, words.data(), environ);
  ::posix_spawn_file_actions_destroy(&files);
  REQUIRE(failure == 0);
}

example_process::~example_process() {
  if (status_) return;
  signal(SIGKILL);
  ::waitpid(id_, nullptr, 0);
}

void example_process::signal(int number) const {
  if (!status_) ::kill(id_, number);
}

std::string example_process::end() {
  const auto has_ended = [&] {
    if (int status = 0; !status_ && ::waitpid(id_, &status, WNOHANG) == id_) status_ = status;
    return status_.has_value();
  };
  if (!wait_until(has_ended)) return "hang";
  const int status = *status_;
  if (WIFSIGNALED(status)) return "signal " + std::to_string(WTERMSIG(status));
  return "exit " + std::to_string(WEXITSTATUS(status));
}

stage::counter stage::on(api_key key, const std::string& name, verdict_function decide, std::size_t times) {
  const auto count = std::make_shared<std::atomic<int>>(0);
  const std::optional<uuid> id = cluster.topic_id(name);
  const auto control = [=, decide = std::move(decide)](const fake_request& request) {
    const std::string body = request.body_json();
    const auto has = [&](const std::string& text) { return body.find('"' + text + '"') != std::string::npos; };
    const bool is_named = name.empty() || has(name) || (id && has(id->str()));
    if (!is_named || static_cast<std::size_t>(count->load()) == times) return request.pass();
    const fake_verdict verdict = decide(request);
    ++*count;
    return verdict;
  };
  cluster.control(key, control);
  return count;
}

void stage::reject(api_key key, const std::string& name, broker_errc code) {
  on(key, name, [code](const fake_request& request) { return request.fail(code); });
}

stage::counter stage::expire_first_record(const topic_partition& partition) {
  const auto expire = [this, partition](const fake_request& request) {
    cluster.delete_records_before(partition.topic, partition.partition, 1);
    return request.pass();
  };
  return on(api_key::fetch, partition.topic, expire, 1);
}

void stage::write_aborted(const message& record) {
  producer writer({.bootstrap_servers = brokers, .transactional_id = "aborting"});
  writer.init_transactions();
  writer.begin();
  writer.send(record);
  writer.abort();
}

std::vector<std::string> stage::committed_values(const std::string& topic) {
  consumer reader(
      {.bootstrap_servers = brokers, .fetch_wait_max = std::chrono::milliseconds(10), .read_committed = true});
  reader.assign({{.topic = topic, .partition = 0, .from = position::oldest()}});
  std::vector<std::string> values;
  REQUIRE(wait_until([&] {
    const records some = reader.poll(std::chrono::milliseconds(10));
    for (const record_view& record : some) values.push_back(record.value().str());
    return reader.is_at_end({topic, 0});
  }));
  return values;
}

std::vector<described_member> stage::members(const std::string& group) {
  const group_description found = admin_.describe_groups({group}).at(0);
  if (found.failure && found.failure != broker_errc::group_id_not_found) throw found.failure;
  return found.members;
}

void stage::expire_members(const std::string& group) {
  for (const described_member& member : members(group)) leave_group(cluster.port(1), group, member.member_id);
  REQUIRE(members(group).empty());
}

}  // namespace kafka::test
