"""Runs statements through ADBC. Each line of input is a JSON object with `statements`, and gets a line as its answer."""

import json
import sys

from adbc_driver_flightsql import dbapi


def main(uri: str) -> None:
    with dbapi.connect(uri, autocommit=True) as connection, connection.cursor() as cursor:
        for line in sys.stdin:
            rows = 0
            for sql in json.loads(line)["statements"]:
                cursor.execute(sql)
                rows += len(cursor.fetchall())
            print(json.dumps({"rows": rows}), flush=True)


main(sys.argv[1])
