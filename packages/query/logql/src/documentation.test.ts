import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { templateFunctions } from './template/functions.ts';
import { plainAnswer, plainEntry } from './testing/plain-logs.ts';

const page = readFileSync(new URL('../../../../docs/query/logql.md', import.meta.url), 'utf8');
const blocksOf = (language: string) =>
  Array.from(page.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\n\`\`\``, 'gs')), ([, block]) => block!);
const entries = blocksOf('text')[0]!.split('\n').map(plainEntry);

test.each(blocksOf('logql').flatMap((block) => block.split('\n\n')))('%s', async (example) => {
  expect(await plainAnswer(example, entries)).toEqual(example.split('\n# → ').slice(1));
});

test('the page lists all functions of templates', () => {
  expect([...templateFunctions.keys()].filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});
