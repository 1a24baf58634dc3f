import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { readRules, readTestFile, runTestCase } from '../../packages/pipelines/rules/src/index.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const file = readTestFile(read('cluster-rules.test.yaml'))!;
const groups = readRules(read(file.ruleFiles[0]!)).map(({ definition }) => definition);

test.each(file.cases)('$name', async (one) => {
  expect(await runTestCase(one, file, groups)).toEqual([]);
});

test.each(['missing-data', 'recording-rules'])('%s.test.yaml', async (name) => {
  const tests = readTestFile(read(`${name}.test.yaml`))!;
  const tested = readRules(read(tests.ruleFiles[0]!)).map(({ definition }) => definition);
  for (const one of tests.cases) expect(await runTestCase(one, tests, tested)).toEqual([]);
});

test('each alert fires in a test, and is in the manual', () => {
  const page = read('../../docs/operations/alerts.md');
  const checks = file.cases.flatMap(({ alertChecks }) => alertChecks).filter(({ expected }) => expected.length > 0);
  const names = groups.flatMap(({ written }) => written.rules.map(({ alert }) => alert!));
  expect(new Set(checks.map(({ alertName }) => alertName))).toEqual(new Set(names));
  expect(names.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});
