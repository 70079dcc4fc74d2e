// SPDX-License-Identifier: Apache-2.0
#include "schemas/typed/value_error.hpp"

#include <exception>
#include <new>
#include <utility>

#include "base/syntax/utf8.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

struct value_error : std::exception {
  value_error(client_errc why, std::string_view text) : code(why), problem(text) {}

  /// `ok` if it came from a schema_error.
  client_errc code;
  std::string problem;
  /// Such as `.lines[2].price`.
  std::string path;
  bool is_too_large = false;
};

/// Names come from schemas, so they can have any length.
std::string abridged(std::string_view text, std::size_t bytes_max) {
  std::string_view rest = text;
  while (!rest.empty() && text.size() - rest.size() < bytes_max) take_code_point(rest);
  return std::string(text.substr(0, text.size() - rest.size())) + (rest.empty() ? "" : "...");
}

value_error current_value_error() {
  try {
    throw;
  } catch (value_error& thrown) {
    return std::move(thrown);
  } catch (const schema_error& thrown) {
    return {client_errc::ok, thrown.what()};
  } catch (const std::bad_alloc&) {
    return {client_errc::out_of_memory, "the value could not be allocated"};
  }
}

[[noreturn]] void rethrow_after(const std::string& step) {
  value_error inner = current_value_error();
  inner.path.insert(0, step);
  throw value_error(std::move(inner));
}

}  // namespace

void reject(client_errc code, std::string_view problem) {
  throw value_error(code, problem);
}

void rethrow_inside(std::string_view member) {
  if (member.empty()) rethrow_after({});
  rethrow_after('.' + abridged(member, 100));
}

void rethrow_inside(std::size_t index) {
  rethrow_after('[' + std::to_string(index) + ']');
}

void rethrow_for_default() {
  value_error inner = current_value_error();
  if (inner.code == client_errc::incompatible_record ||
      (inner.code == client_errc::malformed_record && !inner.is_too_large)) {
    inner.code = client_errc::invalid_config;
    inner.problem.insert(0, "the default in serde_config::schema does not fit: ");
  }
  throw value_error(std::move(inner));
}

void reject_as_too_large() {
  value_error out(client_errc::malformed_record, "the value is too large for the size of its payload");
  out.is_too_large = true;
  throw value_error(std::move(out));
}

error caught_error(client_errc code, std::string_view context) {
  const value_error thrown = current_value_error();
  const std::string path = abridged(std::string_view(thrown.path).substr(thrown.path.starts_with('.') ? 1 : 0), 200);
  return {thrown.code == client_errc::ok ? code : thrown.code,
          std::string(context) + (path.empty() ? "" : ": field " + path) + ": " + abridged(thrown.problem, 500)};
}

}  // namespace kafka::schemas
