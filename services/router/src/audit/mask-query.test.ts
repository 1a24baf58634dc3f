import { expect, it } from '@jest/globals';
import { maskQuery } from './mask-query.ts';

it.each([
  [
    'sum(rate({app="ada", pod=~".+"} |= `ada` | id=42 [1h30m])) # ada',
    'sum(rate({app=?, pod=~".+"} |= ? | id=? [1h30m])) ?',
  ],
  ['{ span.user = "a\\" ada" && duration > 2s } // ada', '{ span.user = ? && duration > 2s } ?'],
  ["max_over_time(job:k8s_up{a='ada'}[1d:1m])", 'max_over_time(job:k8s_up{a=?}[1d:1m])'],
  [`{a="${'ada '.repeat(1000)}"}`, '{a=?…'],
])('masks the values of query %#', (query, masked) => expect(maskQuery(query)).toBe(masked));

it.each([
  [`"log.user" = 'o''ada' OR id = 42`, '"log.user" = ? OR id = ?'],
  [`a = 'c:\\' OR b = 'ada' OR c = E'\\' ada'`, 'a = ? OR b = ? OR c = ?'],
  ['a = $$ada$$ OR b = $x$ $$ ada $x$ OR c = "ada"', 'a = ? OR b = ? OR c = ?'],
  ["/* it's ada */ a -- ada's\n= DATE'ada' /* /* */ ada */", '? a ?\n= DATE? ?'],
])('masks the values in SQL: %s', (sql, masked) => expect(maskQuery(sql, { isSql: true })).toBe(masked));

it.each([
  ["SELECT * FROM logs WHERE name = 'o'ada'", 'SELECT * FROM logs WHERE ? = ???'],
  ['INSERT INTO a b VALUES (ada)', 'INSERT INTO ? ? VALUES (?)'],
  ['rate({user: ada.l})', 'rate({?: ?})'],
  ['Ada Lovelace (ACME)', '? ? (?)'],
])('keeps only the keywords of an invalid query: %s', (query, masked) =>
  expect(maskQuery(query, { isInvalid: true })).toBe(masked),
);
