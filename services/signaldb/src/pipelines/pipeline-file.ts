import { resolve } from 'node:path';
import { nameOfFile, type PipelineSpec, readPipeline } from '@signaldb/pipeline';
import type { PipelineProblem } from '@signaldb/protocol';
import { stepTypes } from '@signaldb/runner';
import { callerDir, InputError, readTextFile } from '@signaldb/runtime';
import { problemText, YamlFileError } from '@signaldb/runtime/typed-yaml';

/** Prints each problem on a line of its own, and ends the command. */
export function reject(file: string, problems: readonly PipelineProblem[]): never {
  for (const problem of problems) process.stderr.write(`${problemText(problem, file)}\n`);
  throw new Error(`${file} has ${problems.length === 1 ? 'a problem' : `${problems.length} problems`}.`);
}

/** Prints what is allowed in a pipeline, but probably not meant. */
export function warn(file: string, { warnings }: PipelineSpec): void {
  for (const warning of warnings) process.stderr.write(`warning: ${problemText(warning, file)}\n`);
}

/** Reads a file that the user has named. */
export function readFileWith<T>(file: string, read: (text: string) => T): { path: string; text: string; content: T } {
  const path = resolve(callerDir(), file);
  try {
    const text = readTextFile(path);
    return { path, text, content: read(text) };
  } catch (error) {
    if (error instanceof YamlFileError) reject(file, error.problems);
    throw error instanceof InputError ? new Error(error.in(file)) : error;
  }
}

export const readPipelineFile = (file: string): { path: string; text: string; content: PipelineSpec } =>
  readFileWith(file, (text) => readPipeline(text, stepTypes, nameOfFile(resolve(callerDir(), file))));
