import { expect, it } from '@jest/globals';
import { hideFolders } from './hide-folders.ts';

it.each([
  ["cannot get /data/a.avro: open '/data/a.avro'", "cannot get …/a.avro: open '…/a.avro'"],
  ['no object file:///data/a', 'no object file://…/a'],
  ['the directory is gone: /data. Restore it', 'the directory is gone: …. Restore it'],
  ['/srv/my (old) files+/a', '…/a'],
  ['events/data/a and /database', 'events/data/a and /database'],
])('shows %j as %j, and logs what was hidden', (text, shown) => {
  const logged: string[] = [];
  const hide = hideFolders(['/data', '/srv/my (old) files+', ''], (hidden) => logged.push(hidden));
  expect(hide(text)).toBe(shown);
  expect(logged).toEqual(shown === text ? [] : [text]);
});
