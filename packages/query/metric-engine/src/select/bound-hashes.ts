// Makes series that differ only in the spelling of a bound one series. The hashes that writers send are those of the stored
// labels in every version, so the querier corrects them.
import { plainBound } from '@signaldb/promql';
import { Cache } from '@signaldb/runtime/cache';
import { noLabel } from '../series-index/group-index.ts';
import { hashLabels } from '../series-index/hashes.ts';
import type { StreamDescription, StreamSource } from './stream-source.ts';

/** By the name and the value of a label: the hash of its plain spelling minus its own. */
const differences = new Cache<Int32Array | undefined>({ entriesMax: 4096 });

function differenceOf(name: string, value: string): Int32Array | undefined {
  if (plainBound(value) === value) return undefined;
  const own = hashLabels({ [name]: value });
  return hashLabels({ [name]: plainBound(value) }).map((half, i) => half - own[i]!);
}

/** A function of its own, because a closure makes every call of its function allocate. */
const knownDifferenceOf = (name: string, value: string): Int32Array | undefined =>
  differences.memo(name + value, () => differenceOf(name, value));

/** Gives a described stream of floats the hash of its plain spelling. Returns whether it is spelled otherwise. */
export function hashPlainBound(source: StreamSource, stream: number, { hashes }: StreamDescription): boolean {
  const label = source.boundOf(stream);
  if (label === noLabel) return false;
  const { names, values, labelNames } = source.texts;
  const name = names[labelNames[label]!]!;
  const value = values[label]!;
  // Most bounds are plain, and need no key.
  if (!value.endsWith('.0') && !value.includes('e')) return false;
  const difference = knownDifferenceOf(name, value);
  if (!difference) return false;
  hashes[0]! += difference[0]!;
  hashes[1]! += difference[1]!;
  return true;
}
