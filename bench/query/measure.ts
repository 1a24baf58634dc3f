import { uncompressed } from '../post.ts';
import { cpuOf } from '../process-usage.ts';
import type { Subject } from '../subjects/subject.ts';
import { differences, type Summary } from './answers.ts';
import type { Question } from './questions.ts';

/** Times are in milliseconds. */
export interface Measurement {
  /** The very first request of the question since the start. It may have to read files. */
  readonly coldMs: number;
  /** The median of requests that were never asked before. Absent if the question has none. */
  readonly firstTimeMs: number | undefined;
  /** The median of the same request, asked again and again. */
  readonly repeatedMs: number;
  readonly repeatedP99Ms: number;
  readonly repeatedCpuMs: number;
  readonly summary: Summary;
  /** How the answer to a first-time variant of the query differs from its own. It should not. */
  readonly variantDifferences: readonly string[];
}

/** A series of requests ends after this time, so that slow queries don't take minutes. It has at least one request. */
const seriesMsMax = 500;

/** @throws if a request fails */
export async function measure(subject: Subject, question: Question, rounds: number): Promise<Measurement> {
  const { url, firstTimeUrls, summarize } = question;
  const cold = await ask(subject, question, url);
  const summary = summarize(cold.body);
  const firstTime = await askEach(subject, question, firstTimeUrls);
  // Traces by id differ from request to request. Variants of a query don't.
  const variant = url.includes('&q=') ? firstTime.lastBody : undefined;
  const cpuBefore = cpuOf(subject.pid).total;
  const { timesMs } = await askEach(subject, question, Array(rounds).fill(url));
  return {
    coldMs: cold.ms,
    firstTimeMs: quantile(firstTime.timesMs, 0.5),
    repeatedMs: quantile(timesMs, 0.5)!,
    repeatedP99Ms: quantile(timesMs, 0.99)!,
    repeatedCpuMs: ((cpuOf(subject.pid).total - cpuBefore) * 1000) / timesMs.length,
    summary,
    variantDifferences: variant ? differences(summary, summarize(variant)) : [],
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
  let lastBody: Buffer | undefined;
  for (const url of urls) {
    const { ms, body } = await ask(subject, question, url);
    timesMs.push(ms);
    lastBody = body;
    if (performance.now() > deadline) break;
  }
  return { timesMs, lastBody };
}

async function ask({ name, tempoUrl }: Subject, { headers = {} }: Question, url: string) {
  const began = performance.now();
  const response = await fetch(tempoUrl + url, { headers: { ...uncompressed, ...headers } });
  const body = Buffer.from(await response.arrayBuffer());
  if (!response.ok) throw new Error(`${name} answers ${decodeURIComponent(url)} with ${response.status}: ${body}`);
  return { ms: performance.now() - began, body };
}

function quantile(values: readonly number[], share: number): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)];
}
