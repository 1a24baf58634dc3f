package shop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.logging.Level;
import java.util.logging.Logger;

/** A shop's invoices. They wait for a service of tax rates, and refunds read a table that doesn't exist. */
public class Billing {
  private static final HttpClient client = HttpClient.newHttpClient();

  public static void main(String[] args) throws IOException {
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 0);
    server.createContext("/ready", Billing::respond);
    server.createContext("/invoice", Billing::invoice);
    server.createContext("/refund", exchange -> refund(exchange));
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
  }

  private static void respond(HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, -1);
    exchange.close();
  }

  private static void invoice(HttpExchange exchange) throws IOException {
    var rates = HttpRequest.newBuilder(URI.create(System.getenv("MOCK_URL") + "/rates")).timeout(Duration.ofSeconds(5));
    try {
      client.send(rates.build(), HttpResponse.BodyHandlers.discarding());
    } catch (InterruptedException error) {
      throw new IOException(error);
    }
    respond(exchange);
  }

  private static void refund(HttpExchange exchange) throws IOException {
    try {
      findPayment(7);
    } catch (SQLException cause) {
      var error = new IllegalStateException("the refund failed", cause);
      Logger.getLogger("billing").log(Level.SEVERE, "request failed", error);
      throw error;
    }
    respond(exchange);
  }

  private static void findPayment(int id) throws SQLException {
    try (var connection = DriverManager.getConnection("jdbc:h2:mem:billing;DB_CLOSE_DELAY=-1")) {
      connection.createStatement().executeQuery("SELECT amount FROM payments WHERE id = " + id);
    }
  }
}
