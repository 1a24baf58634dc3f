import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from '@jest/globals';

const root = join(import.meta.dirname, '..');
const exclude = ['**/node_modules', '**/dist', 'data'];
const pages = globSync('**/*.md', { cwd: root, exclude });
const proseOf = (page: string) => readFileSync(join(root, page), 'utf8').replace(/```.*?```/gs, '');

const anchorsOf = (page: string) =>
  Array.from(proseOf(page).matchAll(/^#+ (.*)/gm), ([, title]) =>
    title!
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );

function isBroken(page: string, link: string): boolean {
  const [path, anchor] = link.split('#');
  const target = path ? join(dirname(page), path) : page;
  if (!existsSync(join(root, target))) return true;
  return anchor !== undefined && target.endsWith('.md') && !anchorsOf(target).includes(anchor);
}

it('has no link to a missing file or heading', () => {
  const broken = pages.flatMap((page) =>
    Array.from(proseOf(page).matchAll(/\]\((?!\w+:)([\w./#-]+)\)/g), ([, link]) => link!)
      .filter((link) => isBroken(page, link))
      .map((link) => `${page}: ${link}`),
  );
  expect(pages).toContain('README.md');
  expect(broken).toEqual([]);
});

it('lists every page of the manual in docs/README.md', () => {
  const listed = proseOf('docs/README.md');
  const manual = globSync(['*.md', 'formats/*.md'], { cwd: join(root, 'docs') });
  expect(manual.filter((page) => page !== 'README.md' && !listed.includes(`(${page})`))).toEqual([]);
});
