import { parseArgs } from 'node:util';
import { DiagLogLevel, diag } from '@opentelemetry/api';
import { readArguments } from '../../scripts/arguments.ts';
import { guide } from './guide.ts';
import { loadRules } from './load-rules.ts';
import { untilReachable } from './reachable.ts';
import { createShop, type Visit } from './shop.ts';

const REPORT_INTERVAL_MS = 10_000;
const BACKFILL_STEP_MS = 30_000;

const usage = `npm run demo -- [flags]

Sends the traces, logs and metrics of a small shop to SignalDB until it is stopped. deploy/demo/README.md has more settings.

  --visits-per-second N   default 5
  --backfill-minutes N    how much of the past is sent first; default 15
  --fault-minutes N       how long ago the fault began, at most the backfill; default 6`;

const { visitsPerSecond, backfillMs, faultAgeMs } = readArguments(usage, (args) => {
  const { values } = parseArgs({
    args,
    options: {
      'visits-per-second': { type: 'string', default: '5' },
      'backfill-minutes': { type: 'string', default: '15' },
      'fault-minutes': { type: 'string', default: '6' },
    },
  });
  const visits = Number(values['visits-per-second']);
  if (!(visits > 0 && visits <= 1000)) throw new Error('--visits-per-second must be a number above 0 and up to 1000');
  const minutes = Number(values['backfill-minutes']);
  if (!(minutes >= 0 && minutes <= 1440)) throw new Error('--backfill-minutes must be a number from 0 to 1440');
  const faultMinutes = Number(values['fault-minutes']);
  if (!(faultMinutes >= 0)) throw new Error('--fault-minutes must be a number of 0 or more');
  return { visitsPerSecond: visits, backfillMs: minutes * 60_000, faultAgeMs: faultMinutes * 60_000 };
});
const endpoint = process.env.OTEL_EXPORTER_OTLP_ENDPOINT || 'http://127.0.0.1:4317';
const http = process.env.SIGNALDB_HTTP ?? 'http://127.0.0.1:3200';
const flight = process.env.SIGNALDB_FLIGHT ?? 'grpc://127.0.0.1:8082';

let refused = '';
const note = (message: string): void => {
  refused = message;
};
const ignore = (): void => {};
diag.setLogger({ error: note, warn: note, info: ignore, debug: ignore, verbose: ignore }, DiagLogLevel.WARN);

await untilReachable(endpoint);
/** The shop's time while the past is sent. */
let pastMs: number | undefined = Date.now() - backfillMs;
const shop = createShop(endpoint, () => pastMs ?? Date.now(), Date.now() - Math.min(faultAgeMs, backfillMs));
let visits = 0;
let failures = 0;
let last: Visit | undefined;

function visit(): void {
  last = shop.visit();
  visits++;
  if (last.failed) failures++;
}

/** Reports the progress from time to time. If the server is unavailable, the demo continues. */
function report(): void {
  if (refused)
    console.log(`${endpoint} did not take everything: ${refused.slice(0, 200)}\nIs SignalDB running (npm start)?`);
  else console.log(`${visits} visits, ${failures} failed; the last trace: ${last?.traceId}`);
  refused = '';
}

const flush = () => shop.flush().catch((error: Error) => note(error.message));

/** The past has at most 5 visits a second, so that each step fits into the SDK's queues. */
async function backfill(startMs: number): Promise<void> {
  let flushedMs = startMs;
  for (pastMs = startMs; pastMs < Date.now() && !refused; pastMs += 1000 / Math.min(visitsPerSecond, 5)) {
    visit();
    if (pastMs - flushedMs < BACKFILL_STEP_MS) continue;
    flushedMs = pastMs;
    await flush();
  }
  pastMs = undefined;
}

if (backfillMs > 0) console.log(`Sending the last ${backfillMs / 60_000} minutes of the shop …`);
await backfill(pastMs);
visit();
await flush();
// With only another endpoint for the data, the default HTTP address may be that of another SignalDB.
const isHttpKnown = process.env.SIGNALDB_HTTP || !process.env.OTEL_EXPORTER_OTLP_ENDPOINT;
if (isHttpKnown && !refused) console.log(await loadRules(http));
if (refused) report();
else console.log(guide(last!, http, flight));

const visiting = setInterval(visit, 1000 / visitsPerSecond);
const reporting = setInterval(report, REPORT_INTERVAL_MS);

async function close(): Promise<void> {
  clearInterval(visiting);
  clearInterval(reporting);
  await shop.shutdown().catch((error: Error) => note(error.message));
  report();
  process.exit(0);
}
process.once('SIGINT', () => void close());
process.once('SIGTERM', () => void close());
