// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

namespace kafka::test {

struct failed_seed {
  std::string_view family;
  std::uint64_t seed;
};

/// Add each seed that fails. They run with the default seeds.
constexpr failed_seed failed_seeds[] = {
    {"share", 1798371721844},      // a closing member releases a job on its last delivery
    {"processor", 1799538204491},  // a partition over its share of records stays throttled after its output is released
    {"failing", 1799556198183},    // catch_up arrives while records wait above the high watermark
    {"producer", 1798410415354},   // a rejected batch without callbacks leaves a sequence gap
    {"producer", 2306},            // a record times out early after a stall
    {"processor", 891},            // partitions are lost between send_offsets and the commit
    {"group", 570105042},          // keep_alive takes back the explicit commit of a batch handler
    {"group", 570107079},          // close does the same
    {"operations", 570100446},     // async_close overtakes a cancelled send
    {"operations", 570110064},     // async_close overtakes a share consumer's poll
    {"producer", 570115091},       // a second close waits for the terminating push of the first
    {"transaction", 570100595},    // a commit that is retried after close claims that nothing was written
    {"producer", 1229203052},      // a purged batch without callbacks leaves a sequence gap
    {"group", 1230308096},         // a new partition goes to a static member that has closed
    {"group", 1230701104},         // a commit waits after a slow Metadata request, and is applied late
    {"group", 1230705378},         // run_parallel polls after a marker while it stops
    {"group", 288},                // a query with a short timeout closes the connection of a commit
    {"group", 1231605375},         // an assigned position is committed to the topic's successor
    {"producer", 1231609230},      // a close from a callback ends after the producer's destruction
    {"transaction", 1231600462},   // a flush returns a record's timeout that another thread's flush has reported
    {"share", 1231601692},         // a poll in a handler takes records of the loop's lease
    {"share", 1231606975},         // the same, just before the handler releases its record
    {"operations", 1231608193},    // async_commit begins while another thread ends the consumer
    {"transaction", 1231702452},   // a second flush returns the timeout of a record that never got a partition
    {"processor", 1231703895},     // the topic grows before the group has had a member
    {"group", 1232108888},         // run_parallel pauses after it has read ahead past a leader change
    {"group", 1232304645},         // an explicit commit within a poll that spans a truncation
    {"group", 1798770001859},      // run_parallel pauses while its processed ranges span a leader change
    {"group", 1798794005598},      // a new partition goes to a member that has crashed
    {"group", 1798956175754},      // a poll loop commits each record of its backlog after an outage
    {"copy", 1798901318},          // the target is recreated between the lookup of its end and its scan
    {"copy", 1798902292},          // a run exits before the markers of its last commit are written
    {"copy", 1798902487},          // another run writes its first records during the checks
    {"copy", 910086},              // the claim of a killed run arrives late
    {"copy", 1798976490977},       // the source removes a killed run's unlisted record, which follows a marker
    {"copy", 1798979725585},       // a killed run's records arrive after its successor has ended
    {"copy", 1798979725707},       // a full segment of the target is compacted after a rejected record
    {"copy", 1798981447454},       // a follower that is still starting takes a topic from the last run
    {"copy", 1798982780872},       // the unlisted records of a follower that is taken over are compacted
    {"copy", 1798983518827},       // the claim of a run arrives after its second SIGINT
    {"copy", 1798984162946},       // a whole run passes while another is suspended in its checks
    {"copy", 1798985003884},       // a follower moves a group just after the target was recreated
    {"backup", 1799000000078},     // the target is compacted before the operator corrects its policy
    {"backup", 1799000000170},     // a backup warns that it has not saved a group
    {"backup", 1799000000535},     // a restore into an emptied topic is killed between two partitions
    {"backup", 1799000000886},     // a killed run's request reaches the topic that the next run has just created
    {"backup", 1799100000739},     // a topic is recreated just after the restore has created it
    {"backup", 1799200000167},     // a killed run's requests wait for a replica of a topic that the next run omits
    {"backup", 1799200000448},     // the same
    {"backup", 1799200000544},     // the same
    {"backup", 1799200001083},     // the same
    {"backup", 1799300000217},     // --keep-records ends LogAppendTime in a topic that already has its records
    {"backup", 1799089518640},     // without idempotence, the target's lower size limit rejects a record
    {"backup", 1799090474437},     // a killed run's requests arrive after the next run, which omits their topic
    {"backup", 1799101576455},     // records are deleted between a restore's last check and its exit
    {"backup", 1799101580311},     // a topic is recreated while the deletion of another is confirmed
    {"backup", 1799162557202},     // a group is positioned in a topic that was just recreated, and then reset
    {"backup", 1799162558544},     // the same
    {"backup", 1799162558985},     // a topic is recreated while its inherited limits are set
    {"backup", 1799162559996},     // an empty target's delete.retention.ms is too low for the saved policy
    {"backup", 1799162560121},     // the same

    {"operations", 1799088320469},  // an abort discards the record that a flush waits for
    {"share", 1799406904325},       // a loop ends on a last delivery before it has read the limit
    {"failing", 1112},              // a stop repeats a letter whose record there was no memory to keep
};

}  // namespace kafka::test
