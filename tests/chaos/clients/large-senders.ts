// Makes some senders outgrow their acceptors. They stay divided, so their later, small requests are divided too.
import { sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';

/** The other senders of a push load stay whole. */
export const largeSenders = ['sender-0', 'sender-1', 'sender-2', 'sender-3'];

const seriesMax = 40_000;
/** A limit that has room for all series of a run, even in one acceptor. */
export const seriesLimitFlag = `--acceptor-series-max=${seriesMax}`;

/** Sends a quarter of the limit from each large sender. These are histograms, whose table has no ledger. */
export async function sendLargeRequests(port: number): Promise<void> {
  const samples = [[Date.now(), { schema: 0, count: 0, sum: 0 }] as const];
  const series = Array.from({ length: seriesMax / 4 + 100 }, (_, i) => ({
    labels: { __name__: 'chaos_wide', i: `${i}` },
    samples,
  }));
  for (const sender of largeSenders) {
    const response = await sendRemoteWrite(`http://127.0.0.1:${port}`, series, 1, { 'x-signaldb-sender': sender });
    if (!response.ok) throw new Error(`a large request got ${response.status}: ${await response.text()}`);
  }
}
