// SPDX-License-Identifier: Apache-2.0
#include "net/route.hpp"

#include <optional>
#include <utility>

#include "base/error_parts.hpp"

namespace kafka::net {

route::route(const address_map& addresses, const host_port& proxy, const std::string& host, std::int32_t port)
    : advertised{host, port}, is_proxied(!proxy.host.empty()) {
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') advertised.host = host.substr(1, host.size() - 2);
  const std::optional<host_port> mapped = addresses.find(advertised);
  is_mapped = mapped.has_value();
  target = is_mapped ? *mapped : advertised;
  first_hop = is_proxied ? proxy : target;
  if (is_proxied) via.append("via SOCKS5 proxy ").append(proxy.text());
  if (is_mapped) via.append(is_proxied ? " to " : "via ").append(target.text()).append(" (broker.address.map)");
}

std::string route::name() const {
  return via.empty() ? advertised.text() : advertised.text().append(" ").append(via);
}

error route::explained(const error& why) const {
  if (via.empty() || error_parts::subject_of(why) != name()) return why;
  error_fields fields = error_parts::fields_of(why);
  fields.subject = advertised.text();
  fields.problem.insert(0, via + ": ");
  return error_parts::with_fields(why, std::move(fields));
}

error route::unreachable(const error& why) const {
  error_fields fields = error_parts::fields_of(why);
  fields.subject = name();
  fields.separator = ": ";
  if (is_proxied) {
    fields.problem.insert(0, "the proxy is unreachable: ");
    fields.advice = "; check socks5.proxy";
    fields.remedy = remedy::proxy;
  }
  return error_parts::with_fields(why, std::move(fields));
}

}  // namespace kafka::net
