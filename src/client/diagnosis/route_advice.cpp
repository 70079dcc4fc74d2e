// SPDX-License-Identifier: Apache-2.0
#include "client/diagnosis/route_advice.hpp"

#include <algorithm>
#include <iterator>

#include "base/error_parts.hpp"

namespace kafka::client {

std::string advise_on_route(diagnosis_step failed, const error& why, const host_port& target, bool is_mapped,
                            bool is_proxied) {
  const bool is_unreachable = failed == diagnosis_step::name || failed == diagnosis_step::tcp;
  if (is_proxied && is_unreachable) {
    if (why == client_errc::authentication_failed) return "set socks5.username and socks5.password for this proxy";
    if (error_parts::remedy_of(why) == remedy::proxy) {
      return "check that a SOCKS5 proxy, such as ssh -D, is running at the address in socks5.proxy";
    }
    return "check that the broker is running, and that the proxy can resolve " + target.text() +
           " and is allowed to connect to it";
  }
  if (!is_mapped) return {};
  if (why == broker_errc::rebootstrap_required) {
    return "correct broker.address.map: " + target.text() + " leads to a different broker";
  }
  const std::string check = "check that " + target.text() + " in broker.address.map is correct, and that ";
  if (is_unreachable) return check + "the broker or the port forward is running there";
  // A port forward accepts the connection first, and closes it if it cannot reach the broker.
  const bool is_first_exchange = failed == diagnosis_step::tls || failed == diagnosis_step::api_versions;
  if (is_first_exchange && why == client_errc::connection_lost) {
    return check + "it leads to a running broker whose listener matches security.protocol";
  }
  return {};
}

finding warn_of_unverified_entry(const std::string& subject, std::int32_t broker_id, const host_port& target) {
  const std::string id = std::to_string(broker_id);
  return {.step = diagnosis_step::api_versions,
          .subject = subject,
          .verdict = verdict::warning,
          .text = "the broker at " + target.text() + " did not confirm that it is node " + id,
          .mend = "check that this entry of broker.address.map leads to broker " + id +
                  ", or run the check as a user with the DescribeConfigs permission on the cluster"};
}

std::optional<finding> suggest_address_map(const std::string& subject, std::string_view configured,
                                           const std::vector<unreachable_broker>& brokers) {
  // Remove white space, so that the value is one word in a shell.
  std::string map;
  std::copy_if(configured.begin(), configured.end(), std::back_inserter(map), [](char c) { return c > ' '; });
  const std::size_t configured_size = map.size();
  bool has_placeholder = false;
  for (const unreachable_broker& each : brokers) {
    // Leave out a malformed address, because it comes from a broker, and users paste the result into a shell.
    if (!parse_host_port(each.advertised.text())) continue;
    // No map can separate brokers that advertise the same address.
    const auto is_twin = [&each](const unreachable_broker& other) { return other.advertised == each.advertised; };
    if (std::count_if(brokers.begin(), brokers.end(), is_twin) > 1) continue;
    if (!map.empty() && map.back() != ',') map += ',';
    map.append(each.advertised.text()).append("=").append(each.responded_at ? each.responded_at->text() : "HOST:PORT");
    has_placeholder = has_placeholder || !each.responded_at;
  }
  const auto checked = std::ranges::count(brokers, true, &unreachable_broker::is_checked);
  if (map.size() == configured_size || checked == 0) return std::nullopt;
  finding out{.step = diagnosis_step::metadata, .subject = subject, .verdict = verdict::warning};
  out.text = "this bootstrap server is reachable, but " +
             (checked == 1 ? "1 advertised address is" : std::to_string(checked) + " advertised addresses are") +
             " not";
  if (checked != std::ssize(brokers)) out.text += "; the map includes those that were not checked";
  out.mend = "set broker.address.map (--address-map in kafka-cli) to " + map;
  if (has_placeholder) {
    out.mend += " with a published or forwarded port of that broker for each HOST:PORT, or set socks5.proxy (--socks5)";
  }
  return out;
}

}  // namespace kafka::client
