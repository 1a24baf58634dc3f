import { uncompressed } from '../kit/sender.ts';
import { cpuOf } from '../process-usage.ts';
import type { Subject } from '../subjects/subject.ts';
import type { Question } from './questions.ts';

export interface Response {
  readonly url: string;
  readonly ms: number;
  readonly body: Buffer;
}

/** Times are in milliseconds. */
export interface Measurement {
  /** The median of requests that were never asked before. Absent if the question has none. */
  readonly firstTimeMs: number | undefined;
  /** The median of the same request, asked again and again. */
  readonly repeatedMs: number;
  readonly repeatedP99Ms: number;
  readonly repeatedCpuMs: number;
  /** The responses that have to be right: the first one, the last repeated one, and that of the last new query. */
  readonly responses: readonly Response[];
}

/** A series of requests ends after this time, so that slow queries don't take minutes. It has at least one request. */
const seriesMsMax = 500;

/** Measures a process that has had other requests. The first one of the question isn't counted. @throws if a request fails */
export async function measure(subject: Subject, question: Question, rounds: number): Promise<Measurement> {
  const { url, firstTimeUrls } = question;
  const first = await ask(subject, question, url);
  const firstTime = await askEach(subject, question, firstTimeUrls);
  const cpuBefore = cpuOf(subject.pid).total;
  const { timesMs, last } = await askEach(subject, question, Array(rounds).fill(url));
  return {
    firstTimeMs: quantile(firstTime.timesMs, 0.5),
    repeatedMs: quantile(timesMs, 0.5)!,
    repeatedP99Ms: quantile(timesMs, 0.99)!,
    repeatedCpuMs: ((cpuOf(subject.pid).total - cpuBefore) * 1000) / timesMs.length,
    responses: [first, last, firstTime.last].filter((response) => response !== undefined),
  };
}

/** The median time of a question's repeated request, in milliseconds. */
export async function measureRepeated(subject: Subject, question: Question, rounds: number): Promise<number> {
  await ask(subject, question, question.url);
  return quantile((await askEach(subject, question, Array(rounds).fill(question.url))).timesMs, 0.5)!;
}

async function askEach(subject: Subject, question: Question, urls: readonly string[]) {
  const deadline = performance.now() + seriesMsMax;
  const timesMs: number[] = [];
  let last: Response | undefined;
  for (const url of urls) {
    last = await ask(subject, question, url);
    timesMs.push(last.ms);
    if (performance.now() > deadline) break;
  }
  return { timesMs, last };
}

export async function ask(
  { name, tempoUrl }: Pick<Subject, 'name' | 'tempoUrl'>,
  { headers = {} }: Pick<Question, 'headers'>,
  url: string,
): Promise<Response> {
  const began = performance.now();
  const response = await fetch(tempoUrl + url, { headers: { ...uncompressed, ...headers } });
  const body = Buffer.from(await response.arrayBuffer());
  if (!response.ok) throw new Error(`${name} answers ${decodeURIComponent(url)} with ${response.status}: ${body}`);
  return { url, ms: performance.now() - began, body };
}

function quantile(values: readonly number[], share: number): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)];
}
