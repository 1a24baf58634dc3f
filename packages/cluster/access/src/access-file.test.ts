import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parseAccessFile, tokenDigest } from './access-file.ts';

const parse = (...lines: string[]) =>
  parseAccessFile(`users:\n  - name: ada\n${lines.map((line) => `    ${line}\n`).join('')}`, 'auth.yaml');

it.each([
  ['007', '007'],
  ['1e3', '1e3'],
  ['true', 'true'],
  ["'!Secret 123'", '!Secret 123'],
  ['!!str 123', '123'],
  ['a#b # a comment', 'a#b'],
  ['|\n      abc', 'abc'],
])('reads the password %s as %s', (typed, password) => {
  expect(parse(`password: ${typed}`, 'tenants: []').users.get('ada')?.password).toBe(password);
});

it.each([
  ['shop', ['shop']],
  ['shop, billing', ['shop', 'billing']],
  ['[1234, 007, 1.10]', ['1234', '007', '1.10']],
  ['"*"', '*'],
  ['["*"]', '*'],
])('reads the tenants %s as %j', (typed, tenants) => {
  expect(parse('password: x', `tenants: ${typed}`, 'write: yes').users.get('ada')).toMatchObject({
    tenants,
    write: true,
  });
});

it.each([
  ['!hunter 123', 'as a tag'],
  ['! hunter', 'as a tag'],
  ['&hunter 123', 'as an anchor'],
  ['*hunter', 'as an alias'],
  ['#hunter', 'begins with #'],
  ['@hunter', "can't begin with this character"],
  ['|hunter', 'single quotes'],
  ['[hunter]', 'single quotes'],
  ['{hunter}', 'single quotes'],
  ['hunter: 2', 'single quotes'],
  ['"\\hunter"', 'backslash'],
  ['“hunter”', 'typographic quotes'],
  ['hunter\u00a0', 'no-break space'],
  [`\${HUNTER}`, 'not expanded'],
])('rejects the password %s with its line and the cause, but without the password', (typed, cause) => {
  const read = () => parse(`password: ${typed}`, 'tenants: []');
  expect(read).toThrow('auth.yaml:3: ');
  expect(read).toThrow(cause);
  expect(read).not.toThrow(/hunter/i);
});

it.each([
  ['write: [shop]', /:4: users.0.write must be true or false, and applies to all tenants/],
  ['write: { shop: true }', /:4: users.0.write must be true or false/],
  ['role: admin', /:4: users.0.role must be reader or sender/],
  ['role:', /users.0.role must be reader or sender/],
  ['role: [sender]', /:4: users.0.role must be reader or sender/],
  ['role: sender\n    write: true', /:4: users.0.role and "write: true" exclude each other/],
  ['selectors:', /:4: users.0.selectors must be a list of selectors/],
  ['selectors: []', /:4: users.0.selectors must have 1 to 100/],
  ['selectors: [{namespace="a"}]', /:4: .*single quotes/],
  [`selectors:\n      - '{a="b"}'\n      - '{a=b}'`, /:6: .*invalid selector: expected matchers .* at: a=b/],
  [`selectors: ['{}']`, /:4: .*has no matcher/],
  [`selectors: ['{a=~"("}']`, /:4: .*invalid selector/],
  [`selectors: ['{a=""}']`, /:4: .*permits nothing/],
  [`selectors: ['{a="b"} |= "c"']`, /:4: .*end with }/],
  [`selectors: ['{a="b"} or {a="c"}']`, /:4: .*expected matchers/],
  [`selectors: ['{a="b"}']\n    write: true`, /:4: .*and "write: true" exclude each other/],
  [`selectors: ['{a="b"}']\n    role: sender`, /:4: .*and "role: sender" exclude each other/],
  ['tenants: *', /:4: .*alias.*single quotes/],
  ['tenants: [shop-*]', /:4: users.0.tenants has "shop-\*", which is not a valid tenant name/],
  ['tenant: shop', /:4: unknown key "users.0.tenant". Did you mean "tenants"/],
])('rejects %s', (line, message) => {
  expect(() => parse('password: x', line)).toThrow(message);
});

it('has no accounts in a section whose last entry was removed', () => {
  expect(parseAccessFile('users:\n#  - name: ada\n', 'auth.yaml').users.size).toBe(0);
});

it('reads tokens and passwords from files beside it', () => {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'signaldb-access-'));
  writeFileSync(join(dir.path, 'key'), 'open sesame\n');
  writeFileSync(join(dir.path, 'empty'), '\n');
  const named: string[] = [];
  const read = (list: string, fields: string) =>
    parseAccessFile(`${list}: [{ name: ada, tenants: [a], ${fields} }]`, join(dir.path, 'auth.yaml'), (path) =>
      named.push(path),
    );
  expect(read('users', 'passwordFile: key').users.get('ada')?.password).toBe('open sesame');
  expect(named).toEqual([join(dir.path, 'key')]);
  expect([...read('tokens', 'tokenFile: key').tokens.keys()]).toEqual([tokenDigest('open sesame')]);
  expect(() => read('users', 'passwordFile: empty')).toThrow('names a file that is empty');
  expect(() => read('tokens', 'tokenFile: missing')).toThrow(`of "ada" names a file that can't be read`);
  expect(() => read('tokens', 'tokenFile: key, token: abcdefgh')).toThrow('exclude each other');
});
