// A pipeline as its YAML file describes it. Names are in camel case here and in snake case in the file.
import type { PipelineProblem } from '@signaldb/protocol';
import type { z } from 'zod';
import type { stepEntry } from './file-schema.ts';

export type StepRole = 'source' | 'processor' | 'sink';

type Entry = Readonly<z.output<typeof stepEntry>>;

/** `config.arrow` of a step. */
export type ArrowSettings = Entry['config']['arrow'];

/** One entry of `sources`, `processors` or `sinks`. The keys of `config` that all steps have are its own members. */
export interface StepSpec<Config = unknown> extends Omit<Entry, 'config'>, Readonly<Entry['config']> {
  readonly role: StepRole;
  /** The name of its `StepType`. A step with an `image` or a `command` has the type `component`. */
  readonly type: string;
  /** Where the step begins in the file, from 1. */
  readonly line: number;
  /** Its place in its list, from 0. */
  readonly index?: number;
  /** The other keys of `config`, as the step's type has parsed them. */
  readonly config: Config;
}

export interface PipelineSpec {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly description: string;
  /** Where steps with a `command` or an `image` run. Undefined: as the runner decides. */
  readonly driver: 'process' | 'local' | 'docker' | 'kubernetes' | undefined;
  /** All steps. Each comes after its inputs. */
  readonly steps: readonly StepSpec[];
  /** What is allowed, but probably not meant. */
  readonly warnings: readonly PipelineProblem[];
}
