# SPDX-License-Identifier: Apache-2.0
"""An application for gunicorn --preload: sends the query of each request as a record."""

from forked_producer import send


def application(request, start_response):
    send(request["QUERY_STRING"])
    start_response("204 No Content", [])
    return []
