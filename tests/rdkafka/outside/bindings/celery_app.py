# SPDX-License-Identifier: Apache-2.0
"""An application for a prefork worker of Celery: each task sends a record. As a program, it queues a task per argument.
Tasks travel as files in the current folder."""

import sys

from celery import Celery

app = Celery(broker="filesystem://")
app.conf.broker_transport_options = {"data_folder_in": ".", "data_folder_out": ".", "polling_interval": 0.1}

if __name__ == "__main__":
    for text in sys.argv[1:]:
        app.send_task("send", [text])
else:
    from forked_producer import send

    app.task(send, name="send")
