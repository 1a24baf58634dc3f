import type { RangeMs, Request } from '@signaldb/dashboards';
import { windowSelectors } from '@signaldb/dashboards/macros';
import { useRef } from 'preact/hooks';
import { tenant } from '../../client/http.ts';
import { sampleIntervalsMs } from '../../client/sample-intervals.ts';
import { useLoad } from '../../client/use-load.ts';

/** A measurement serves the refreshes of this long. */
const validMs = 300_000;

/**
 * The time between the samples of each request. A panel doesn't wait for the measurement: it starts with the interval
 * that was last found in its tenant, and loads again if its own is another.
 */
export function useSampleIntervals(requests: readonly Request[], range: RangeMs, mayLoad: boolean) {
  const key = `signaldb.interval.${tenant()}`;
  const queries = requests.map(({ text, followsSamples }) => (followsSamples ? text : ''));
  const isNeeded = queries.some(Boolean);
  const wanted = JSON.stringify([
    queries.map(windowSelectors),
    [range.fromMs, range.toMs].map((ms) => Math.floor(ms / validMs)),
  ]);
  const state = useRef({ started: '', samplesMs: [] as readonly number[] }).current;
  if (mayLoad && isNeeded) state.started = wanted;
  const load = useLoad(
    async (signal) => {
      // The queries of all panels get the browser's few connections first.
      await new Promise((resolve) => setTimeout(resolve));
      const samplesMs = await sampleIntervalsMs(queries, range, signal);
      if (samplesMs.some(Boolean)) localStorage.setItem(key, String(samplesMs.find(Boolean)));
      return samplesMs;
    },
    [wanted],
    { isTimeless: true, after: { isLoading: state.started !== wanted } },
  );
  if (load.data) state.samplesMs = load.data;
  else if (state.samplesMs.length !== queries.length)
    state.samplesMs = queries.map((query) => (query && Number(localStorage.getItem(key))) || 0);
  return { samplesMs: state.samplesMs, isMeasuring: state.started === wanted && load.isLoading };
}
