// The scripts in ../recorded/: lines to push, and queries with the responses that a real Loki gave. Their README has the format.
import { readdirSync, readFileSync } from 'node:fs';
import { parseSelector } from '@signaldb/logql';
import type { Entry, Stream } from '@signaldb/loki-streams/testing/push-request';

export const scriptDirectory = new URL('../recorded/', import.meta.url);
export const scriptNames = readdirSync(scriptDirectory).filter((name) => name.endsWith('.txt'));

const epochSeconds = 1_767_225_600;
const nsOf = (seconds: string): bigint => BigInt(Math.round((epochSeconds + Number(seconds)) * 1000)) * 1_000_000n;
const secondsOf = (ns: bigint): number => Number(ns / 1_000_000n - BigInt(epochSeconds) * 1000n) / 1000;

export interface Request {
  readonly query: string;
  readonly startNs: bigint;
  readonly endNs: bigint;
  /** Undefined for a log query, and 0 for an instant query. */
  readonly stepNs: bigint | undefined;
  readonly direction: 'forward' | 'backward';
  readonly limit: number;
}

export interface Script {
  readonly pushes: Stream[][];
  /** `command` is the line of the script. */
  readonly cases: { readonly command: string; readonly request: Request; readonly recorded: string[] }[];
}

type LabelObject = Readonly<Record<string, string>>;

const labelsOf = (text = '{}'): LabelObject =>
  Object.fromEntries(parseSelector(text, { allowEmpty: true }).map(({ name, value }) => [name, value]));

export function requestOf(command: string): Request | undefined {
  const [, kind, options = '', query] = /^(logs|instant|range)(?:\((.*?)\))? (.*)$/.exec(command) ?? [];
  if (query === undefined) return undefined;
  const given = Object.fromEntries(options.split(' ').map((pair) => pair.split('=')));
  const { start = '0', end = '60', step = '15', limit = '100', direction = 'forward' } = given;
  const stepNs = { logs: undefined, instant: 0n, range: nsOf(step) - nsOf('0') }[kind!];
  return {
    query,
    startNs: nsOf(kind === 'instant' ? end : start),
    endNs: nsOf(end),
    stepNs,
    limit: Number(limit),
    direction,
  };
}

export function readScript(name: string): Script {
  const { pushes, cases }: Script = { pushes: [[]], cases: [] };
  let entries: Entry[] = [];
  for (const line of readFileSync(new URL(name, scriptDirectory), 'utf8').split('\n')) {
    const request = requestOf(line);
    const [, time, metadata, text] = /^([\d.]+)(\{.*?\})? (.*)$/.exec(line) ?? [];
    if (request) cases.push({ command: line, request, recorded: [] });
    else if (line.startsWith('  ')) cases.at(-1)!.recorded.push(line.slice(2));
    else if (line === 'push') pushes.push([]);
    else if (line.startsWith('stream ')) {
      entries = [];
      pushes.at(-1)!.push({ labels: labelsOf(line.slice('stream '.length)), entries });
    } else if (text !== undefined)
      entries.push([nsOf(time!), text.startsWith('"') ? JSON.parse(text) : text, labelsOf(metadata)]);
    else if (!/^(?:#|$)/.test(line)) throw new Error(`${name} has an invalid line: ${line}`);
  }
  return { pushes, cases };
}

/** A line of a response. */
export interface ResultEntry {
  readonly timeNs: bigint;
  readonly line: string;
  readonly stream: LabelObject;
  readonly metadata: LabelObject;
  readonly parsed: LabelObject;
}

const quoted = (text: string): string => (/^[\w./:-]+$/.test(text) ? text : JSON.stringify(text));
const pairsOf = (labels: LabelObject): string[] =>
  Object.keys(labels)
    .sort()
    .map((name) => `${name}=${quoted(labels[name]!)}`);

/** Each line as its time, and what differs from the first line that was pushed with this time. */
export function showEntries(entries: readonly ResultEntry[], { pushes }: Script, { direction }: Request): string[] {
  const pushed = pushes.flat().flatMap(({ labels, entries }) => entries.map((entry) => ({ labels, entry })));
  const sign = direction === 'forward' ? 1 : -1;
  const shown = entries
    .toSorted((a, b) => sign * Number(a.timeNs - b.timeNs))
    .map(({ timeNs, line, stream, metadata, parsed }) => {
      const { labels, entry } = pushed.find(({ entry }) => entry[0] === timeNs)!;
      const changes = (prefix: string, found: LabelObject, sent: LabelObject, added: string) =>
        [
          ...pairsOf(found).filter((pair) => !pairsOf(sent).includes(pair) && !pair.startsWith(`${added}=`)),
          ...[...Object.keys(sent), added].filter((name) => !(name in found)).map((name) => `-${name}`),
        ].map((change) => prefix + change);
      return [
        secondsOf(timeNs),
        ...changes('s:', stream, labels, 'service_name'),
        ...changes('m:', metadata, entry[2] ?? {}, 'detected_level'),
        ...pairsOf(parsed),
        ...(line === entry[1] ? [] : [`> ${JSON.stringify(line)}`]),
      ].join(' ');
    });
  return shown.every((text) => !text.includes(' ')) ? [shown.join(', ') || 'none'] : shown;
}

/** Each series as its labels, and a value or `_` for each step. Values have ten digits. */
export function showSeries(
  series: readonly { readonly labels: LabelObject; readonly samples: ReadonlyMap<number, number> }[],
  { query, startNs, endNs, stepNs }: Request,
): string[] {
  const steps = stepNs ? Number((endNs - startNs) / stepNs) + 1 : 1;
  const timesMs = Array.from({ length: steps }, (_, step) => Number((startNs + BigInt(step) * stepNs!) / 1_000_000n));
  const shown = series.map(({ labels, samples }) => {
    const values = timesMs.map((ms) => (samples.has(ms) ? Number(samples.get(ms)!.toPrecision(10)) : '_'));
    return `{${pairsOf(labels).join(' ')}} ${values.join(' ')}`;
  });
  if (shown.length === 0) return ['none'];
  return query.startsWith('sort') ? shown : shown.sort();
}

/** The texts of errors differ, except for that of a line with `__error__`. */
export const showError = (message: string): string[] => [/pipeline error: '\w+'/.exec(message)?.[0] ?? 'error'];
