"""Reads the spans from Azurite, and writes a table of its own there."""

import sys

import pyarrow as pa
from connect import answer
from pyiceberg.catalog.rest import RestCatalog


def main(uri: str, connection: str) -> None:
    catalog = RestCatalog("signaldb", uri=uri, **{"adls.connection-string": connection})
    spans = catalog.load_table("default.traces").scan(selected_fields=("span_id",)).to_arrow()
    numbers = pa.table({"n": [1, 2, 3]})
    own = catalog.create_table("default.numbers", numbers.schema)
    own.append(numbers)
    answer(spans=spans.num_rows, own_rows=own.scan().to_arrow().num_rows)


main(sys.argv[1], sys.argv[2])
