# Writes the golden files with pyarrow: python make.py FOLDER. The rows that they all have are in golden.json.
import datetime, decimal, json, sys
import pyarrow as pa, pyarrow.parquet as pq
out = sys.argv[1]
n = 400
rng = range(n)
null = lambda i, v, k=7: None if i % k == 0 else v
events = [None if i % 5 else [{"time": i * 10**15 + k, "name": f"e{k}", "attributes": [{"key": "a", "value": str(k)}] * (k % 3)} for k in range(i % 4)] for i in rng]
attribute = pa.list_(pa.struct([("key", pa.string()), ("value", pa.string())]))
columns = {
    "text": pa.array([null(i, f"value {i}") for i in rng]),
    "repeated": pa.array([f"service {i % 9}" for i in rng]),
    "binary": pa.array([null(i, f"b{i % 50}".encode()) for i in rng], pa.binary()),
    "flag": pa.array([null(i, i % 3 == 0) for i in rng]),
    "small": pa.array([null(i, (-1) ** i * i) for i in rng], pa.int32()),
    "long": pa.array([null(i, (-1) ** i * (2**62 - i * 12345678901)) for i in rng], pa.int64()),
    "unsigned": pa.array([4000000000 + i for i in rng], pa.uint32()),
    "time": pa.array([1767225600000000000 + i * 999983 for i in rng], pa.int64()),
    "float": pa.array([null(i, i / 4) for i in rng], pa.float32()),
    "double": pa.array([null(i, i / 3) for i in rng]),
    "half": pa.array([i / 8 for i in rng], pa.float16()),
    "decimal": pa.array([null(i, decimal.Decimal(i - 500) / 100) for i in rng], pa.decimal128(20, 2)),
    "tags": pa.array([null(i, [f"t{k}" for k in range(i % 3)], 4) for i in rng], pa.list_(pa.string())),
    "events": pa.array(events, pa.list_(pa.struct([("time", pa.int64()), ("name", pa.string()), ("attributes", attribute)]))),
    "map": pa.array([None if i % 3 else [(f"k{i}", i)] for i in rng], pa.map_(pa.string(), pa.int64())),
}
table = pa.table(columns)
delta = {"text": "DELTA_BYTE_ARRAY", "repeated": "DELTA_LENGTH_BYTE_ARRAY", "binary": "DELTA_BYTE_ARRAY", "small": "DELTA_BINARY_PACKED", "long": "DELTA_BINARY_PACKED", "time": "DELTA_BINARY_PACKED", "unsigned": "DELTA_BINARY_PACKED", "float": "BYTE_STREAM_SPLIT", "double": "BYTE_STREAM_SPLIT", "flag": "RLE"}
small = dict(data_page_size=2048, write_batch_size=100)
for name, options in {
    "snappy-v1": dict(compression="snappy"),
    "zstd-v2-pages": dict(compression="zstd", data_page_version="2.0", **small),
    "gzip-plain": dict(compression="gzip", use_dictionary=False, **small),
    "delta-v2": dict(compression="none", use_dictionary=False, column_encoding=delta, data_page_version="2.0", **small),
    "lz4-fallback": dict(compression="lz4", dictionary_pagesize_limit=2000, **small),
    "brotli-int96": dict(compression="brotli", use_deprecated_int96_timestamps=True, use_compliant_nested_type=False),
}.items():
    pq.write_table(table, f"{out}/{name}.parquet", **options)
def plain(v):
    if isinstance(v, (decimal.Decimal,)): return float(v)
    if isinstance(v, bytes): return v.decode()
    if isinstance(v, dict): return {k: plain(x) for k, x in v.items()}
    if isinstance(v, tuple): return {"key": plain(v[0]), "value": plain(v[1])}
    if isinstance(v, list): return [plain(x) for x in v]
    return v
types = {"small", "long", "unsigned", "time"}
def cell(name, v):
    v = plain(v)
    if name in types and v is not None: return str(v)
    if name == "events" and v: return [{**e, "time": str(e["time"])} for e in v]
    if name == "map" and v: return [{"key": e["key"], "value": str(e["value"])} for e in v]
    return v
json.dump({"names": table.column_names, "rows": [[cell(c, r[c]) for c in table.column_names] for r in table.to_pylist()]}, open(f"{out}/golden.json", "w"), separators=(",", ":"))
