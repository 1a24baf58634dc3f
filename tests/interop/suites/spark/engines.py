"""SignalDB and Spark on the same tables."""

import os
import sys

from pyspark.sql import SparkSession

sys.path.append(os.path.join(os.path.dirname(__file__), "../../python"))
from beside_signaldb import Signaldb, again, expect_same  # noqa: E402

router, catalog_port, jar, *checks = sys.argv[1:]
signaldb = Signaldb(router)
act, write, by_signaldb = signaldb.act, signaldb.write, signaldb.ask
catalog = "spark.sql.catalog.ice"
settings = {
    "spark.jars": jar,
    "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
    catalog: "org.apache.iceberg.spark.SparkCatalog",
    f"{catalog}.type": "rest",
    f"{catalog}.uri": f"http://127.0.0.1:{catalog_port}",
    f"{catalog}.cache-enabled": "false",
    "spark.sql.defaultCatalog": "ice",
    "spark.sql.session.timeZone": "UTC",
    "spark.sql.shuffle.partitions": "2",
    "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ReservedCodeCacheSize=256m",
    "spark.ui.enabled": "false",
    "spark.driver.host": "127.0.0.1",
}
builder = SparkSession.builder.master("local[2]")
for key, value in settings.items():
    builder = builder.config(key, value)
spark = builder.getOrCreate()
spark.sparkContext.setLogLevel("ERROR")

# Deleted rows are named in files of their own, instead of all data files being written anew.
merge_on_read = ", ".join(f"'write.{change}.mode' = 'merge-on-read'" for change in ("delete", "update", "merge"))


def by_spark(sql):
    return [tuple(row) for row in spark.sql(sql).collect()]


def change(sql):
    return again(spark.sql, sql)


def compare(sql, expected=None):
    """The rows of a query that both understand, which have to be the same."""
    here = by_signaldb(sql)
    expect_same(sql, by_spark(sql), here)
    if expected is not None:
        expect_same(sql, here, expected)
    return here
