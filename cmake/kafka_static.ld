/* SPDX-License-Identifier: Apache-2.0
 * Drops the tables for unwinding through C libraries, half a megabyte. Their functions throw nothing, and what they call
 * back is noexcept. */
SECTIONS
{
  /DISCARD/ :
  {
    *libcrypto.a:*(.eh_frame)
    *libssl.a:*(.eh_frame)
    *libzstd.a:*(.eh_frame)
    *liblz4.a:*(.eh_frame)
    *libdeflate.a:*(.eh_frame)
    *libz.a:*(.eh_frame)
  }
}
INSERT BEFORE .eh_frame;
