"""Uses a bearer token in ADBC. Arguments: the router's Flight port and the token. Prints what each tenant returns."""

import json
import sys

import adbc_driver_flightsql.dbapi
import adbc_driver_manager


def lines_of(port: str, token: str, tenant: str) -> str:
    options = {
        "adbc.flight.sql.authorization_header": f"Bearer {token}",
        "adbc.flight.sql.rpc.call_header.x-scope-orgid": tenant,
    }
    try:
        with (
            adbc_driver_flightsql.dbapi.connect(
                f"grpc://127.0.0.1:{port}", db_kwargs=options, autocommit=True
            ) as connection,
            connection.cursor() as cursor,
        ):
            cursor.execute("SELECT count(*) > 0 FROM logs")
            return "has rows" if cursor.fetchall() == [(True,)] else "is empty"
    except adbc_driver_manager.Error as error:
        return str(error.status_code.name)


print(json.dumps({tenant: lines_of(sys.argv[1], sys.argv[2], tenant) for tenant in ["shop", "billing", "payroll"]}))
