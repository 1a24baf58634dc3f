"""SignalDB and Trino on the same tables."""

import os
import sys
import time

import trino

sys.path.append(os.path.join(os.path.dirname(__file__), "../../python"))
from beside_signaldb import Signaldb, again, expect_same  # noqa: E402

router, trino_port, authorization, *checks = sys.argv[1:]
signaldb = Signaldb(router, authorization)
act, write = signaldb.act, signaldb.write
connection = trino.dbapi.connect(
    host="127.0.0.1",
    port=int(trino_port),
    user="tests",
    catalog="signaldb",
    schema="default",
    timezone="UTC",
    request_timeout=300,
    session_properties={"signaldb.expire_snapshots_min_retention": "0s"},
)


def by_trino(sql, seconds_max=120):
    """
    The rows of a query. Trino learns every five seconds which nodes can read which catalog, so that it has started before
    it has a node for the first queries. Such a query has changed nothing, and is asked again.
    """
    deadline = time.monotonic() + seconds_max
    while True:
        try:
            cursor = connection.cursor()
            cursor.execute(sql)
            return [plain(row) for row in cursor.fetchall()]
        except trino.exceptions.TrinoQueryError as error:
            if error.error_name != "NO_NODES_AVAILABLE" or time.monotonic() > deadline:
                raise
        time.sleep(0.2)


def plain(value):
    """Rows, structs and lists as tuples, because the two clients have different types for them."""
    if isinstance(value, dict):
        value = value.values()
    elif not isinstance(value, (list, tuple)):
        return value
    return tuple(plain(part) for part in value)


def change(sql):
    return again(by_trino, sql)


def compare(sql, expected=None):
    """The rows of a query that both understand, which have to be the same."""
    here = [plain(row) for row in signaldb.ask(sql)]
    expect_same(sql, by_trino(sql), here)
    if expected is not None:
        expect_same(sql, here, expected)
    return here
