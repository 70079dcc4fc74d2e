// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/aws_regions.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

namespace kafka::net {

namespace {

/// A group of regions with its own domain. The last one has all remaining regions.
struct aws_partition {
  std::string_view region_prefix;
  std::string_view domain;
};
constexpr std::array<aws_partition, 7> aws_partitions{{{"cn-", ".amazonaws.com.cn"},
                                                       {"eusc-", ".amazonaws.eu"},
                                                       {"eu-isoe-", ".cloud.adc-e.uk"},
                                                       {"us-iso-", ".c2s.ic.gov"},
                                                       {"us-isob-", ".sc2s.sgov.gov"},
                                                       {"us-isof-", ".csp.hci.ic.gov"},
                                                       {"", ".amazonaws.com"}}};

constexpr auto known_aws_regions = std::to_array<std::string_view>(
    {"af-south-1",     "ap-east-1",      "ap-east-2",      "ap-northeast-1",  "ap-northeast-2", "ap-northeast-3",
     "ap-south-1",     "ap-south-2",     "ap-southeast-1", "ap-southeast-2",  "ap-southeast-3", "ap-southeast-4",
     "ap-southeast-5", "ap-southeast-6", "ap-southeast-7", "ca-central-1",    "ca-west-1",      "cn-north-1",
     "cn-northwest-1", "eu-central-1",   "eu-central-2",   "eu-isoe-west-1",  "eu-north-1",     "eu-south-1",
     "eu-south-2",     "eu-west-1",      "eu-west-2",      "eu-west-3",       "eusc-de-east-1", "il-central-1",
     "me-central-1",   "me-south-1",     "me-west-1",      "mx-central-1",    "sa-east-1",      "sa-west-1",
     "us-east-1",      "us-east-2",      "us-gov-east-1",  "us-gov-west-1",   "us-iso-east-1",  "us-iso-west-1",
     "us-isob-east-1", "us-isob-west-1", "us-isof-east-1", "us-isof-south-1", "us-west-1",      "us-west-2"});

/// The region in a name of Amazon MSK, an EC2 instance or a load balancer, from which the domain was removed.
std::string_view region_before_domain(std::string_view name) {
  for (const std::string_view service : {".vpce", ".compute", ".elb"}) {
    if (name.ends_with(service)) name.remove_suffix(service.size());
  }
  const std::string_view label = name.substr(name.rfind('.') + 1);
  return std::ranges::count(label, '-') >= 2 ? label : std::string_view();  // not a service, such as compute-1
}

/// The last known region in a name. Earlier parts are more likely to name a cluster, such as a mirror of that region.
std::string_view known_region_in(std::string_view name) {
  for (std::size_t at = name.size(); at-- > 0;) {
    if (at != 0 && name[at - 1] >= 'a' && name[at - 1] <= 'z') continue;  // `visa-east-1` is not in sa-east-1
    for (const std::string_view region : known_aws_regions) {
      if (name.substr(at).starts_with(region)) return region;
    }
  }
  return {};
}

}  // namespace

std::string aws_region_of(std::string_view host) {
  const auto partition =
      std::ranges::find_if(aws_partitions, [host](const aws_partition& one) { return host.ends_with(one.domain); });
  // Dual-stack brokers (IPv4 and IPv6) have names in the domain api.aws.
  const std::string_view domain = partition == aws_partitions.end() ? ".api.aws" : partition->domain;
  const std::string_view region =
      host.ends_with(domain) ? region_before_domain(host.substr(0, host.size() - domain.size())) : std::string_view();
  return std::string(region.empty() ? known_region_in(host) : region);
}

std::string aws_sts_host(std::string_view region, bool wants_fips) {
  const aws_partition& partition = *std::ranges::find_if(
      aws_partitions, [region](const aws_partition& one) { return region.starts_with(one.region_prefix); });
  // In GovCloud, the usual endpoint is the FIPS endpoint.
  const bool has_own_name = wants_fips && !region.starts_with("us-gov-");
  return std::string(has_own_name ? "sts-fips." : "sts.").append(region).append(partition.domain);
}

}  // namespace kafka::net
