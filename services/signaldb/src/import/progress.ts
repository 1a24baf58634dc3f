import { timeText, type Window } from './source.ts';

export const numberText = (count: number): string => count.toLocaleString('en-US');

/** A duration in its two largest units, such as `3h 20m`. */
export function durationText(ms: number): string {
  const seconds = Math.ceil(ms / 1000);
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const;
  const first = parts.findIndex(([count]) => count > 0);
  const shown = parts.slice(first, first + 2).filter(([count]) => count > 0);
  return shown.map((part) => part.join('')).join(' ') || '0s';
}

interface Output {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

/** Prints messages, and a line of progress: in place on a terminal, and otherwise every few seconds. */
export class Progress {
  readonly #out: Output;
  readonly #nowMs: () => number;
  #first: { readonly atMs: number; readonly doneMs: number; readonly rows: number } | undefined;
  readonly #said = new Set<string>();
  #shownAtMs = Number.NEGATIVE_INFINITY;

  constructor(out: Output, nowMs = () => performance.now()) {
    this.#out = out;
    this.#nowMs = nowMs;
  }

  say(message: string): void {
    this.#out.write(`${this.#out.isTTY ? '\r\x1b[K' : ''}${message}\n`);
  }

  sayOnce(message: string): void {
    if (!this.#said.has(message)) this.say(message);
    this.#said.add(message);
  }

  /** The first call sets the point from which the speed is measured. The time left assumes that rows are spread evenly. */
  update(range: Window, doneMs: number, rows: number, noun: string): void {
    const atMs = this.#nowMs();
    this.#first ??= { atMs, doneMs, rows };
    const elapsedMs = atMs - this.#first.atMs;
    if (doneMs <= this.#first.doneMs || atMs - this.#shownAtMs < (this.#out.isTTY ? 200 : 5000)) return;
    this.#shownAtMs = atMs;
    const percent = Math.floor((100 * (doneMs - range.startMs)) / (range.endMs - range.startMs));
    const perSecond = Math.round((1000 * (rows - this.#first.rows)) / Math.max(1, elapsedMs));
    const leftMs = (elapsedMs * (range.endMs - doneMs)) / (doneMs - this.#first.doneMs);
    // A burst of rows within a moment says little about the rest.
    const isKnown = doneMs - this.#first.doneMs >= Math.min(60_000, (range.endMs - range.startMs) / 100);
    const left = isKnown ? `${durationText(leftMs)} left` : 'estimating the time left';
    const at = timeText(doneMs - (doneMs % 1000));
    const line = `${percent}% ${at}  ${numberText(rows)} ${noun}  ${numberText(perSecond)}/s  ${left}`;
    this.#out.write(this.#out.isTTY ? `\r\x1b[K${line}` : `${line}\n`);
  }
}
