import { msPerUnit, parseTypedDurationMs } from '@signaldb/codecs/duration';

const [dayMs, weekMs] = [msPerUnit('d'), msPerUnit('w')];
/** Grafana's unit `M`. */
const monthDays = 30;

/** Reads a duration such as `90`, `>1m` or `1h30m`, in milliseconds. 0 for anything else. */
export function durationMs(text: string): number {
  const bare = text.slice(0, 50).replace(/[<>\s]/g, '');
  if (/^\d+$/.test(bare)) return Number(bare) * 1000;
  return parseTypedDurationMs(bare.replace(/([\d.]+)M/g, (_, months) => `${months * monthDays}d`)) ?? 0;
}

const roundSteps = '1s 2s 5s 10s 15s 20s 30s 1m 2m 5m 10m 15m 20m 30m 1h 2h 3h 6h 12h'.split(' ').map(durationMs);

/** The round step that is nearest to a duration, as Grafana chooses it, and at least a second. */
export function roundStepMs(ms: number): number {
  if (ms >= dayMs) return ms < weekMs ? dayMs : ms < 3 * weekMs ? weekMs : monthDays * dayMs;
  return roundSteps.find((step, i) => ms < (step + (roundSteps[i + 1] ?? Infinity)) / 2)!;
}
