import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.util.List;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.FlightCallHeaders;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightEndpoint;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.HeaderCallOption;
import org.apache.arrow.flight.Location;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/** Changes of another database's table, as tools for change data capture report them, in a table with a primary key. */
public class Changes {
  static final String TABLE =
      """
      {"name": "customers", "table_type": "primary_key", "primary_key": ["id"], "or_replace": true,
       "schema_json": {"fields": [{"name": "id", "type": "int64"}, {"name": "name", "type": "utf8"}, {"name": "city", "type": "utf8"}]}}
      """;

  /** `c` created a row, `u` updated it, `d` deleted it, which needs only the key. */
  record Change(String op, long id, String name, String city) {}

  /** Transactions, in their order. */
  static final List<List<Change>> FEED =
      List.of(
          List.of(new Change("c", 1, "Ada", "London"), new Change("c", 2, "Max", "Berlin")),
          List.of(new Change("u", 1, "Ada", "Paris"), new Change("d", 2, null, null)),
          List.of(new Change("c", 3, "Eva", "Rome")));

  static final Schema SCHEMA =
      new Schema(
          List.of(
              Field.nullable("_op", ArrowType.Utf8.INSTANCE),
              Field.nullable("id", new ArrowType.Int(64, true)),
              Field.nullable("name", ArrowType.Utf8.INSTANCE),
              Field.nullable("city", ArrowType.Utf8.INSTANCE)));

  public static void main(String[] arguments) throws Exception {
    URI server = URI.create("grpc://" + System.getenv().getOrDefault("SIGNALDB_HOST", "127.0.0.1:8082"));
    FlightCallHeaders headers = new FlightCallHeaders();
    String token = System.getenv("SIGNALDB_TOKEN");
    if (token != null) headers.insert("authorization", "Bearer " + token);
    CallOption options = new HeaderCallOption(headers);
    try (BufferAllocator memory = new RootAllocator();
        FlightClient client =
            FlightClient.builder(memory, Location.forGrpcInsecure(server.getHost(), server.getPort())).build()) {
      client.doAction(new Action("CreateTable", TABLE.getBytes(UTF_8)), options).forEachRemaining(result -> {});
      follow(client, memory, 0, options);
      // A program that has crashed reads some transactions again. They change nothing.
      follow(client, memory, 1, options);

      FlightDescriptor question = FlightDescriptor.command("SELECT * FROM customers ORDER BY id".getBytes(UTF_8));
      for (FlightEndpoint endpoint : client.getInfo(question, options).getEndpoints()) {
        try (FlightStream rows = client.getStream(endpoint.getTicket(), options)) {
          while (rows.next()) {
            VectorSchemaRoot batch = rows.getRoot();
            for (int row = 0; row < batch.getRowCount(); row++) {
              System.out.printf(
                  "customer %s: %s, %s%n",
                  batch.getVector("id").getObject(row),
                  batch.getVector("name").getObject(row),
                  batch.getVector("city").getObject(row));
            }
          }
        }
      }
    }
  }

  /** Writes the feed from a transaction on. The key names the transaction, so that it counts once. */
  static void follow(FlightClient client, BufferAllocator memory, int start, CallOption options) throws Exception {
    try (VectorSchemaRoot batch = VectorSchemaRoot.create(SCHEMA, memory);
        FlightClient.ExchangeReaderWriter exchange = client.doExchange(FlightDescriptor.path("customers"), options)) {
      exchange.getWriter().start(batch);
      for (int place = start; place < FEED.size(); place++) {
        fill(batch, FEED.get(place));
        byte[] request =
            ("{\"requested_durability\": \"disk\", \"idempotency_key\": \"customers/" + place + "\"}").getBytes(UTF_8);
        ArrowBuf metadata = memory.buffer(request.length);
        metadata.writeBytes(request);
        exchange.getWriter().putNext(metadata);
      }
      exchange.getWriter().completed();
      while (exchange.getReader().next()) {
        byte[] answer = new byte[(int) exchange.getReader().getLatestMetadata().readableBytes()];
        exchange.getReader().getLatestMetadata().getBytes(0, answer);
        String error = new ObjectMapper().readTree(answer).get("error").asText("");
        if (!error.isEmpty()) throw new IllegalStateException(error);
      }
    }
  }

  static void fill(VectorSchemaRoot batch, List<Change> changes) {
    batch.allocateNew();
    for (int row = 0; row < changes.size(); row++) {
      Change change = changes.get(row);
      set(batch, "_op", row, change.op());
      ((BigIntVector) batch.getVector("id")).setSafe(row, change.id());
      set(batch, "name", row, change.name());
      set(batch, "city", row, change.city());
    }
    batch.setRowCount(changes.size());
  }

  static void set(VectorSchemaRoot batch, String column, int row, String value) {
    VarCharVector texts = (VarCharVector) batch.getVector(column);
    if (value == null) texts.setNull(row);
    else texts.setSafe(row, value.getBytes(UTF_8));
  }
}
