// SPDX-License-Identifier: Apache-2.0
#include "io/application_strand.hpp"

#include <boost/asio/strand.hpp>

#include "io/on_asio.hpp"

namespace kafka::io {

namespace {

using any_strand = boost::asio::strand<boost::asio::any_io_executor>;

struct application_strand final : on_asio::executor<any_strand> {
  explicit application_strand(const boost::asio::any_io_executor& on)
      : on_asio::executor<any_strand>(any_strand(on)), inner(on), outer(serial()) {}

  boost::asio::any_io_executor inner;
  boost::asio::any_io_executor outer;  // kept, because each conversion would allocate
};

}  // namespace

executor_ptr make_application_strand(const boost::asio::any_io_executor& on) {
  return on_asio::with_standard_errors([&] { return std::make_shared<application_strand>(on); });
}

const boost::asio::any_io_executor& asio_strand(const executor& strand) noexcept {
  return static_cast<const application_strand&>(strand).outer;
}

const boost::asio::any_io_executor& asio_executor(const executor& strand) noexcept {
  return static_cast<const application_strand&>(strand).inner;
}

}  // namespace kafka::io
