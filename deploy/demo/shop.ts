import {
  type Attributes,
  type Context,
  ROOT_CONTEXT,
  SeverityNumber,
  type Span,
  SpanKind,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api';
import { createTelemetry, type Telemetry } from './telemetry.ts';

/** A request that the shop has answered. */
export interface Visit {
  readonly traceId: string;
  readonly name: string;
  readonly failed: boolean;
}

export interface Shop {
  /** One action of a customer: a trace through several services, with their logs and metrics. */
  visit(): Visit;
  flush(): Promise<void>;
  shutdown(): Promise<void>;
}

const PRODUCTS = ['coffee grinder', 'teapot', 'desk lamp', 'rucksack', 'globe', 'umbrella'];
const CUSTOMERS = ['acme', 'globex', 'hooli', 'initech', 'stark', 'tyrell', 'wayne', 'wonka'];
const WAREHOUSES = 6;

function pick<T>(list: readonly T[]): T {
  return list[Math.floor(Math.random() * list.length)]!;
}

/** The fault takes this long to reach its full effect. */
const FAULT_GROWTH_MS = 4 * 60_000;
const CONNECTION_TIMEOUT_MS = 800;
const MODEL_MS = 60;

/**
 * The shop's services, all in this process. Times are simulated: a visit happens just before `now`. At `faultAtMs`, the
 * payment service gets too few database connections, and more and more of its requests fail.
 */
export function createShop(endpoint: string, now: () => number, faultAtMs: number): Shop {
  const services: Record<string, Telemetry> = {};
  for (const name of ['web', 'catalog', 'cart', 'checkout', 'payment', 'mailer']) {
    services[name] = createTelemetry(name, '1.4.2', endpoint, now);
  }
  const all = Object.values(services);
  let hasFault = false;
  return {
    visit() {
      if (!hasFault && now() >= faultAtMs) {
        hasFault = true;
        const body = 'configuration reloaded: db.pool.size changed from 50 to 5';
        services.payment!.logger.emit({
          severityNumber: SeverityNumber.WARN,
          severityText: 'WARN',
          body,
          timestamp: now(),
        });
      }
      const faultShare = 0.6 * Math.min(1, (now() - faultAtMs) / FAULT_GROWTH_MS);
      return pick([browse, browse, addToCart, placeOrder])(new Journey(services, now(), faultShare));
    },
    async flush() {
      await Promise.all(all.map((service) => service.flush()));
    },
    async shutdown() {
      await Promise.all(all.map((service) => service.shutdown()));
    },
  };
}

function browse(journey: Journey): Visit {
  const product = pick(PRODUCTS);
  return journey.run(
    'GET /products/:name',
    { 'http.request.method': 'GET', 'http.route': '/products/:name' },
    (web) => {
      journey.call(web, 'catalog', 'GetProduct', { 'shop.product': product }, (catalog) => {
        journey.query(catalog, 'catalog', 'SELECT products', 'SELECT * FROM products WHERE name = $1');
        for (let warehouse = 1; warehouse <= WAREHOUSES; warehouse++)
          journey.query(catalog, 'catalog', 'SELECT stock', `SELECT count FROM stock WHERE warehouse = ${warehouse}`);
        if (Math.random() < 0.2) journey.ask(catalog, 'catalog', recommendation(product));
        if (Math.random() < 0.3) journey.log('catalog', catalog, SeverityNumber.INFO, `"${product}" was looked at`);
      });
    },
  );
}

/** The attributes of a call to a language model that has used a tool. */
function recommendation(product: string): Attributes {
  const other = pick(PRODUCTS);
  const says = (role: string, part: object) => ({ role, parts: [part] });
  return {
    'gen_ai.usage.input_tokens': 380 + Math.floor(Math.random() * 60),
    'gen_ai.usage.output_tokens': 20 + Math.floor(Math.random() * 20),
    'gen_ai.input.messages': JSON.stringify([
      says('system', { type: 'text', content: 'Recommend one product of the shop, in one sentence.' }),
      says('user', { type: 'text', content: `What goes well with the ${product}?` }),
      says('assistant', { type: 'tool_call', id: 'call_1', name: 'bought_together', arguments: { product } }),
      says('tool', { type: 'tool_call_response', id: 'call_1', response: [other] }),
    ]),
    'gen_ai.output.messages': JSON.stringify([says('assistant', { type: 'text', content: `Try the ${other}.` })]),
  };
}

/** Throws for the one customer who has no plan. */
function discountOf(customer: string): number {
  const plan = customer === 'initech' ? undefined : { discount: 0.05 };
  return plan!.discount;
}

function addToCart(journey: Journey): Visit {
  const customer = pick(CUSTOMERS);
  const count = 1 + Math.floor(Math.random() * 3);
  return journey.run('POST /cart', { 'http.request.method': 'POST', 'http.route': '/cart' }, (web) => {
    journey.call(
      web,
      'cart',
      'AddItem',
      { 'shop.product': pick(PRODUCTS), 'shop.count': count, 'customer.id': customer },
      (cart) => {
        try {
          discountOf(customer);
        } catch (error) {
          journey.record(cart, error as Error);
        }
        journey.query(cart, 'cart', 'HSET', 'HSET cart:42 item 1');
        journey.services.cart!.openCarts.add(Math.random() < 0.6 ? 1 : -1);
      },
    );
  });
}

function placeOrder(journey: Journey): Visit {
  const amount = Math.round(Math.random() * 20_000) / 100;
  return journey.run('POST /checkout', { 'http.request.method': 'POST', 'http.route': '/checkout' }, (web) => {
    journey.call(
      web,
      'checkout',
      'PlaceOrder',
      { 'shop.order.amount': amount, 'shop.items': PRODUCTS.slice(0, 2) },
      (checkout) => {
        journey.call(checkout, 'cart', 'GetCart', {}, (cart) =>
          journey.query(cart, 'cart', 'HGETALL', 'HGETALL cart:42'),
        );
        journey.call(checkout, 'payment', 'Charge', { 'shop.order.amount': amount, 'shop.card': 'visa' }, (payment) =>
          charge(journey, payment),
        );
        if (!journey.failed)
          journey.call(checkout, 'mailer', 'SendConfirmation', { 'shop.mail.template': 'order' }, () => {});
        journey.services.checkout!.orderAmount.record(amount, { currency: 'EUR' });
        journey.log(
          'checkout',
          checkout,
          journey.failed ? SeverityNumber.WARN : SeverityNumber.INFO,
          `order of ${amount} EUR ${journey.failed ? 'refused' : 'placed'}`,
        );
      },
    );
  });
}

function charge(journey: Journey, payment: Context): void {
  if (Math.random() >= journey.faultShare) {
    journey.query(payment, 'payment', 'INSERT charges', 'INSERT INTO charges (order_id, amount) VALUES ($1, $2)');
    journey.log('payment', payment, SeverityNumber.INFO, 'card charged');
    return;
  }
  journey.wait(CONNECTION_TIMEOUT_MS);
  const waiting = 10 + Math.floor(Math.random() * 30);
  const cause = `connection pool exhausted: 5 of 5 connections in use, ${waiting} requests waiting (db.pool.size=5)`;
  journey.fail('payment', payment, new Error(`no database connection after ${CONNECTION_TIMEOUT_MS} ms`), cause);
}

/** A trace that is being created. Its clock runs from its beginning to now. */
class Journey {
  readonly services: Readonly<Record<string, Telemetry>>;
  /** The share of payments that fail. */
  readonly faultShare: number;
  failed = false;
  #clockMs: number;

  constructor(services: Readonly<Record<string, Telemetry>>, nowMs: number, faultShare: number) {
    this.services = services;
    this.faultShare = faultShare;
    this.#clockMs = nowMs - 1000;
  }

  wait(ms: number): void {
    this.#clockMs += ms;
  }

  run(name: string, attributes: Attributes, work: (context: Context) => void): Visit {
    const begun = this.#clockMs;
    const span = this.#span(ROOT_CONTEXT, 'web', name, SpanKind.SERVER, attributes, work);
    const status = this.failed ? 502 : 200;
    const labels = { 'http.route': attributes['http.route']!, 'http.response.status_code': status };
    this.services.web!.requests.add(1, labels);
    this.services.web!.recordDuration((this.#clockMs - begun) / 1000, labels, span);
    return { traceId: span.spanContext().traceId, name, failed: this.failed };
  }

  call(
    parent: Context,
    service: string,
    method: string,
    attributes: Attributes,
    work: (context: Context) => void,
  ): void {
    const rpc = { 'rpc.system': 'grpc', 'rpc.service': `shop.${service}`, 'rpc.method': method, ...attributes };
    this.#span(parent, service, `${service}/${method}`, SpanKind.SERVER, rpc, work);
  }

  query(parent: Context, service: string, name: string, text: string): void {
    const system = service === 'cart' ? 'redis' : 'postgresql';
    const attributes = { 'db.system.name': system, 'db.query.text': text, 'db.response.returned_rows': 1 };
    this.#span(parent, service, name, SpanKind.CLIENT, attributes, () => {});
  }

  ask(parent: Context, service: string, attributes: Attributes): void {
    const call = { 'gen_ai.operation.name': 'chat', 'gen_ai.request.model': 'shop-small', ...attributes };
    this.#span(parent, service, 'chat shop-small', SpanKind.CLIENT, call, () => this.wait(MODEL_MS));
  }

  record(context: Context, error: Error): void {
    trace.getSpan(context)!.recordException(error, this.#clockMs);
  }

  log(service: string, context: Context, severityNumber: SeverityNumber, body: string): void {
    const severityText = SeverityNumber[severityNumber];
    this.services[service]!.logger.emit({ severityNumber, severityText, body, context, timestamp: this.#clockMs });
  }

  fail(service: string, context: Context, error: Error, cause: string): void {
    this.failed = true;
    trace.getSpan(context)!.setStatus({ code: SpanStatusCode.ERROR, message: error.message });
    this.record(context, error);
    this.log(service, context, SeverityNumber.ERROR, cause);
  }

  #span(
    parent: Context,
    service: string,
    name: string,
    kind: SpanKind,
    attributes: Attributes,
    work: (context: Context) => void,
  ): Span {
    const { tracer } = this.services[service]!;
    const span = tracer.startSpan(name, { kind, attributes, startTime: this.#clockMs }, parent);
    this.#clockMs += 1 + Math.random() * 15;
    work(trace.setSpan(parent, span));
    this.#clockMs += Math.random() * 10;
    if ((service === 'web' || service === 'checkout') && this.failed) span.setStatus({ code: SpanStatusCode.ERROR });
    span.end(this.#clockMs);
    return span;
  }
}
