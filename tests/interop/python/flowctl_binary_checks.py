"""A client with code generated from the binary form's definitions, against a running control plane.

arguments: folder of arrow.proto, port
"""

import base64
import json
import sys

import grpc

# Written by pyarrow's Schema.serialize(): "id int32", and "id int64, tags large_list<string_view>".
OLDER = base64.b64decode(
    "/////3gAAAAQAAAAAAAKAAwABgAFAAgACgAAAAABBAAMAAAACAAIAAAABAAIAAAABAAAAAEAAAAUAAAAEAAUAAgABgAHAAwAAAAQ"
    "ABAAAAAAAAECEAAAABwAAAAEAAAAAAAAAAIAAABpZAAACAAMAAgABwAIAAAAAAAAASAAAAA="
)
NEWER = base64.b64decode(
    "/////9gAAAAQAAAAAAAKAAwABgAFAAgACgAAAAABBAAMAAAACAAIAAAABAAIAAAABAAAAAIAAABwAAAABAAAAKj///8AAAEVFAAA"
    "ABwAAAAEAAAAAQAAABQAAAAEAAAAdGFncwAAAADY////1P///wAAARgQAAAAHAAAAAQAAAAAAAAABAAAAGl0ZW0AAAAABAAEAAQA"
    "AAAQABQACAAGAAcADAAAABAAEAAAAAAAAQIQAAAAHAAAAAQAAAAAAAAAAgAAAGlkAAAIAAwACAAHAAgAAAAAAAABQAAAAAAAAAA="
)
EVENT_TYPE = "arrow_data.ArrowBatch"

folder, port = sys.argv[1:]
sys.path.insert(0, folder)
messages, services = grpc.protos_and_services("arrow.proto")
plane = services.ControlPlaneStub(grpc.insecure_channel(f"127.0.0.1:{port}"))


def register(service_id: str, mode: str, definition: bytes) -> None:
    schema = messages.SchemaInfo(event_type=EVENT_TYPE, schema_format="arrow_ipc", schema_definition=definition)
    metadata = {"schema_evolution": mode}
    plane.Register(messages.ServiceInfo(service_id=service_id, metadata=metadata, supported_schemas=[schema]))


def refusal(service_id: str, mode: str, definition: bytes) -> tuple[grpc.StatusCode, str]:
    try:
        register(service_id, mode, definition)
    except grpc.RpcError as error:
        return error.code(), error.details()
    raise AssertionError(f"{service_id} was registered")


register("source", "strict", OLDER)
older = plane.GetSchema(messages.SchemaRequest(event_type=EVENT_TYPE)).schema_info
assert (older.schema_format, older.schema_definition, older.version) == ("arrow_ipc", OLDER, 1), older

code, details = refusal("source", "strict", NEWER)
assert code == grpc.StatusCode.FAILED_PRECONDITION and 'column "tags"' in details and "strict" in details, details
assert refusal("garbage", "none", b"\xff\x00garbage")[0] == grpc.StatusCode.INVALID_ARGUMENT

register("sink", "backward", OLDER)
info = messages.SchemaInfo(event_type=EVENT_TYPE, schema_format="arrow_ipc", schema_definition=NEWER)
newer = plane.RegisterSchema(messages.SchemaRegistration(service_id="sink", schema_info=info)).schema_info
assert (newer.schema_definition, newer.version, list(newer.compatible_versions)) == (NEWER, 2, ["1"]), newer

request = messages.CompatibilityRequest(source_event_type=EVENT_TYPE, source_schema_fingerprint=older.schema_fingerprint)
answer = plane.ValidateSchemaCompatibility(request)
assert answer.is_compatible and answer.level == messages.COMPATIBILITY_BACKWARD, answer
found = plane.ListCompatibleServices(messages.CompatibilityRequest(source_event_type=EVENT_TYPE)).services
assert [service.service_id for service in found] == ["sink"], found

print(json.dumps({"versions": newer.version}))
