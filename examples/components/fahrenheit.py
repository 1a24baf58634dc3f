"""A processor that adds a column, and rejects impossible readings."""

import pyarrow as pa
import pyarrow.compute as pc
from component import RejectedError, serve

ABSOLUTE_ZERO = -273.15


def add_fahrenheit(rows: pa.Table) -> pa.Table:
    celsius = rows["celsius"]
    if pc.any(pc.less(celsius, ABSOLUTE_ZERO)).as_py():
        raise RejectedError("celsius is below absolute zero")
    return rows.append_column("fahrenheit", pc.add(pc.multiply(celsius, 1.8), 32))


serve(add_fahrenheit, pa.schema([("celsius", pa.float64())]))
