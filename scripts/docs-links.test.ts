import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from '@jest/globals';

const root = join(import.meta.dirname, '..');
const exclude = ['**/node_modules', '**/dist', 'data'];
const pages = globSync('**/*.md', { cwd: root, exclude });
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const proseOf = (page: string) => read(page).replace(/```.*?```/gs, '');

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

it('names only existing pages and headings in messages, comments and the chart', () => {
  const files = globSync(
    '{bench,deploy,examples,helm,packages,proto,scripts,services,tests}/**/*.{ts,tsx,mjs,py,proto,json,yaml,tpl,txt}',
    { cwd: root, exclude },
  );
  const links = files.flatMap((file) =>
    Array.from(read(file).matchAll(/(?<!\w\/)\bdocs\/[\w/-]+\.md(#[\w-]+)?/g), ([link]) => ({ file, link })),
  );
  expect(links.map(({ file }) => file)).toContain('helm/signaldb/templates/NOTES.txt');
  expect(links.filter(({ link }) => isBroken('README.md', link))).toEqual([]);
});

it('keeps a page, or a pointer to it, at each path that a release prints', () => {
  const printed = `authentication configuration install loki-api object-store oidc pipeline-deploy promql restore
    retention set-aside tenant-limits traceql operations/alerts operations/install operations/monitor
    operations/rules operations/scale operations/secure operations/size`.split(/\s+/);
  expect(printed.filter((page) => isBroken('README.md', `docs/${page}.md`))).toEqual([]);
  // The errors about a damaged table name this heading.
  expect(anchorsOf('docs/repair/restore.md')).toContain('a-single-damaged-table');
});

it('lists every page of the manual in docs/README.md', () => {
  const listed = proseOf('docs/README.md');
  // The pages of these two directories are listed by their own README.
  const manual = globSync('**/*.md', { cwd: join(root, 'docs'), exclude: ['design', 'operations'] });
  const isPointer = (page: string) => read(join('docs', page)).startsWith('This page is at');
  expect(manual.filter((page) => page !== 'README.md' && !isPointer(page) && !listed.includes(`(${page})`))).toEqual(
    [],
  );
});

const wordsIn = (text: string) => text.match(/\S+/g)!.length;

it('keeps ARCHITECTURE.md under 2,500 words', () => {
  expect(wordsIn(read('ARCHITECTURE.md'))).toBeLessThan(2500);
});

it('keeps each page of the manual within 1,500 words, apart from examples and tables', () => {
  const manual = pages.filter((page) => page.startsWith('docs/'));
  expect(manual).not.toEqual([]);
  expect(manual.filter((page) => wordsIn(proseOf(page).replace(/^\s*\|.*/gm, '')) > 1500)).toEqual([]);
});
