// `signaldb rules check` and `signaldb rules test`. They need no server.
import { dirname, relative, resolve } from 'node:path';
import { counted, print } from '@signaldb/operations';
import type { FileGroup } from '@signaldb/rules';
import { callerDir, defineCommand, defineConfig, z } from '@signaldb/runtime';
import { YamlFileError } from '@signaldb/runtime/typed-yaml';

/** The parsers of all languages are loaded only when a command needs them. */
export const loadRules = () => import('@signaldb/rules');

export const summaryOf = (groups: readonly FileGroup[]): string =>
  `${counted(groups.flatMap(({ definition }) => definition.languages).length, 'rule')} in ${counted(groups.length, 'group')}`;

const shortPath = (file: string) => (relative(callerDir(), file).startsWith('..') ? file : relative(callerDir(), file));

/**
 * Calls `use` for each file that the parameters name, with the path to show and the tenant of its directory. It prints
 * which files are skipped, and the problems of invalid ones.
 * @throws Error at the end, if a file was invalid or `use` has returned false
 */
export async function forEachFile(
  parameters: readonly string[],
  use: (file: string, shown: string, tenant: string | undefined) => Promise<boolean | undefined>,
  wanted: 'rules' | 'tests' = 'rules',
): Promise<void> {
  const { findFiles } = await loadRules();
  const files = findFiles(parameters.map((path) => resolve(callerDir(), path))).filter((file) => {
    const reason = file.skipReason(wanted);
    if (reason) print(`${shortPath(file.path)} is skipped: ${reason}`);
    return !reason;
  });
  if (files.length === 0) throw new Error(`There are no files in ${parameters.join(', ')}.`);
  let failed = 0;
  for (const { path: file, tenant } of files) {
    const isGood = await use(file, shortPath(file), tenant).catch((error) => {
      if (!(error instanceof YamlFileError)) throw error;
      print(error.in(shortPath(file)));
      return false;
    });
    if (isGood === false) failed++;
  }
  if (failed > 0) throw new Error(`${failed} of ${counted(files.length, 'file')} failed.`);
}

const check = defineCommand({
  name: 'rules check',
  parameters: ['<file>...'],
  description: 'checks rule files: their fields, queries and templates',
  config: defineConfig({}),
  run: ({ parameters }) =>
    forEachFile(parameters, async (file, shown, tenant) => {
      const { readRuleFile, languageNames } = await loadRules();
      const groups = readRuleFile(file);
      for (const { line, language } of groups.flatMap(({ guesses }) => guesses))
        print(
          `${shown}:${line}: note: the query is valid in PromQL and in LogQL, and runs as ${languageNames[language]}. Set "language" to choose`,
        );
      const hasSql = groups.some(({ definition }) => definition.languages.includes('sql'));
      const owner = tenant === undefined ? '' : ` of the tenant ${groups[0]?.tenant ?? tenant}`;
      print(
        `${shown}: ${summaryOf(groups)}${owner}${hasSql ? '. The syntax of SQL is checked by "signaldb rules load"' : ''}`,
      );
      return true;
    }),
});

async function testFile(file: string, shown: string, wanted: RegExp): Promise<boolean> {
  const { expandPaths, readRuleFile, readTestFile, runTestCase, textOfFile } = await loadRules();
  const tests = readTestFile(textOfFile(file));
  if (!tests?.cases.length) {
    print(`${shown} has no tests`);
    return false;
  }
  const groups: FileGroup[] = [];
  for (const pattern of tests.ruleFiles) {
    const ruleFiles = expandPaths([resolve(dirname(file), pattern)]);
    if (ruleFiles.length === 0) print(`${shown}: warning: no rule file matches ${pattern}`);
    for (const ruleFile of ruleFiles) {
      try {
        groups.push(...readRuleFile(ruleFile));
      } catch (error) {
        if (!(error instanceof YamlFileError)) throw error;
        print(error.in(shortPath(ruleFile)));
        return false;
      }
    }
  }
  const definitions = groups.map(({ definition }) => definition);
  const cases = tests.cases.filter(({ name }) => wanted.test(name));
  let failed = 0;
  for (const test of cases) {
    const failures = await runTestCase(test, tests, definitions);
    for (const { line, message } of failures) print(`${shown}:${line}: ${test.name}: ${message}`);
    if (failures.length > 0) failed++;
  }
  print(`${shown}: ${cases.length - failed} of ${counted(cases.length, 'test')} passed`);
  return failed === 0;
}

const test = defineCommand({
  name: 'rules test',
  parameters: ['<file>...'],
  description: 'runs unit tests of rules, in the format of promtool',
  config: defineConfig({
    run: z.string().default('').describe('Runs only the tests whose names match this regular expression'),
  }),
  run: ({ config, parameters }) =>
    forEachFile(parameters, (file, shown) => testFile(file, shown, new RegExp(config.run)), 'tests'),
});

export const ruleFileCommands = [check, test];
