import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { expandPaths, findFiles, isEmptyFile } from './rule-paths.ts';

const root = mkdtempSync(join(tmpdir(), 'signaldb-rule-paths-'));
afterAll(() => rmSync(root, { recursive: true }));

const rules = 'groups:\n- name: g\n  rules: [{alert: A, expr: up}]\n';
const tests = 'rule_files: [a.yaml]\ntests:\n- input_series: [{series: up, values: 1}]\n  groups: x\n';

function directoryWith(files: Record<string, string | Buffer>): string {
  const dir = mkdtempSync(join(root, 'd'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), content);
  }
  return dir;
}

const listed = (dir: string, ...paths: string[]) =>
  findFiles(paths.map((path) => join(dir, path))).map((file) => [
    relative(dir, file.path),
    file.skipReason('rules') ?? file.tenant,
  ]);

test.each<[string, string | Buffer, RegExp | undefined]>([
  ['load-test.yaml', rules, undefined],
  ['speed_test.yml', rules, undefined],
  ['shop.test.yaml', rules, undefined],
  ['SHOP.YAML', rules, undefined],
  ['node.rules.yaml', rules, undefined],
  ['node.rules.txt', rules, undefined],
  ['alerts', Buffer.from(`\ufeff${rules}`, 'utf16le'), undefined],
  ['object.k8s', 'kind: PrometheusRule\nspec: {}', undefined],
  ['invalid.txt', `${rules}  - [`, undefined],
  ['misspelled.yaml', 'grups: []', undefined],
  ['checks.yaml', tests, /unit tests/],
  ['invalid-checks.yaml', `${tests}  - [`, /unit tests/],
  ['notes.txt', 'Ask the team first.', /no "groups"/],
  ['image.png', Buffer.from([0x89, 0, 0, 1, 2]), /no "groups"/],
  ...['a.yml~', 'a.yml.dpkg-old', 'a.yaml.j2', 'a.bak', '#a.yml#', '.a.yml', 'README.md'].map(
    (name): [string, string, RegExp] => [name, rules, /its name/],
  ),
])('reads %s, or says why not', (name, content, reason) => {
  expect(listed(directoryWith({ [name]: content }), '')).toEqual([[name, reason && expect.stringMatching(reason)]]);
});

test("reads Loki's layout, with a Kubernetes volume for a tenant", () => {
  const dir = directoryWith({ 'README.md': '', 'shop/b.yaml': rules, 'shop/old/c.yaml': rules, 'fake/..1/d': rules });
  symlinkSync('..1', join(dir, 'fake/..data'));
  symlinkSync('..data/d', join(dir, 'fake/d'));
  expect(listed(dir, '')).toEqual([
    ['README.md', expect.stringMatching(/its name/)],
    ['fake/d', 'default'],
    ['shop/b.yaml', 'shop'],
    ['shop/old', expect.stringMatching(/directory/)],
  ]);
  for (const own of ['shop', 'shop/*.yaml', 'shop/b.yaml'])
    expect(listed(dir, own, '')).toContainEqual(['shop/b.yaml', undefined]);
});

test('takes no subdirectory for a tenant if it is put aside, or beside a rule file', () => {
  expect(listed(directoryWith({ 'archive/a.yaml': rules }), '')).toEqual([
    ['archive/a.yaml', expect.stringMatching(/not taken for a tenant/)],
  ]);
  // The file is empty while it is written.
  expect(listed(directoryWith({ 'a.yaml': '', 'fake/b.yaml': rules, 'nodes/c.yaml': rules }), '')).toEqual([
    ['a.yaml', undefined],
    ['fake/b.yaml', 'default'],
    ['nodes/c.yaml', expect.stringMatching(/no rule file is beside them/)],
  ]);
});

test('leaves only tests and directories out of a pattern, and nothing out of the paths of files', () => {
  const dir = directoryWith({ 'a.bak': rules, 'b.yaml': tests, 'c/d.yaml': rules });
  expect(expandPaths([join(dir, '*'), join(dir, 'none*'), 'missing'])).toEqual([join(dir, 'a.bak'), 'missing']);
  expect(expandPaths([join(dir, 'b.yaml')])).toHaveLength(1);
  const ofTests = findFiles([dir]).filter((file) => !file.skipReason('tests'));
  expect(ofTests.map(({ path }) => relative(dir, path))).toEqual(['b.yaml']);
});

test('tells an empty file from one without groups', () => {
  const dir = directoryWith({ a: '', b: '# generated\n---\n', c: 'groups: []' });
  expect(['a', 'b', 'c'].map((name) => isEmptyFile(join(dir, name)))).toEqual([true, true, false]);
});
