import { globSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { InputError, operatorYamlLimits, readTextFile } from '@signaldb/runtime';
import { type FileGroup, readRules } from './read-rules.ts';
import { RuleFileError } from './yaml-fields.ts';

/** Hidden files, backups of editors and unit tests are left out. */
const ruleFileName = /^[^.].*(?<![._-]tests?)\.(?:ya?ml|rules|json)$/;

/** Expands directories and patterns such as `rules/*.yml` to files. Other paths stay, whether they exist or not. */
export function expandPaths(paths: readonly string[]): string[] {
  const expand = (path: string): string[] => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats) return /[*?[]/.test(path) ? globSync(path).sort() : [path];
    const names = stats.isDirectory() ? readdirSync(path).filter((name) => ruleFileName.test(name)) : undefined;
    return names?.sort().map((name) => join(path, name)) ?? [path];
  };
  return [...new Set(paths.flatMap(expand))];
}

/** Reads a file in any encoding that editors save. @throws RuleFileError */
export function textOfFile(file: string): string {
  try {
    return readTextFile(file);
  } catch (error) {
    throw error instanceof InputError ? new RuleFileError([error]) : error;
  }
}

/** Reads a rule file from disk. @throws RuleFileError */
export const readRuleFile = (file: string): FileGroup[] => readRules(textOfFile(file), { limits: operatorYamlLimits });
