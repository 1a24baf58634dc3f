// The argument of `ip("…")`: one address, a range or a network.

import { ArgumentError } from '@signaldb/query-kit/errors';
import { quote } from './quote.ts';

/** IPv6 addresses are numbered after all IPv4 addresses, so that no range has both kinds. */
const firstIpv6 = 1n << 128n;

const [dot, zero] = [0x2e, 0x30];

/** The number of an IPv4 address, or -1. `node:net` could check addresses, but browsers have to run the parser too. */
function ipv4Of(text: string): number {
  let address = 0;
  let parts = 0;
  let part = -1;
  for (let at = 0; at <= text.length; at++) {
    const code = at < text.length ? text.charCodeAt(at) : dot;
    if (code === dot && part >= 0) {
      address = 256 * address + part;
      part = -1;
      parts++;
    } else {
      // A leading zero is invalid.
      if (code < zero || code > zero + 9 || part === 0) return -1;
      part = 10 * Math.max(0, part) + code - zero;
      if (part > 255) return -1;
    }
  }
  return parts === 4 ? address : -1;
}

/** The hexadecimal digits of the groups on one side of `::`. An invalid group gives "?". */
function digitsOf(groups: string, isLast: boolean): string {
  const digits = (group: string, i: number, all: string[]) => {
    if (isLast && i === all.length - 1 && ipv4Of(group) >= 0) return ipv4Of(group).toString(16).padStart(8, '0');
    return /^[\da-f]{1,4}$/i.test(group) ? group.padStart(4, '0') : '?';
  };
  return groups === '' ? '' : groups.split(':').map(digits).join('');
}

function addressOf(text: string): bigint | undefined {
  if (ipv4Of(text) >= 0) return BigInt(ipv4Of(text));
  if (text.length > 45 || !text.includes(':')) return undefined;
  const sides = text.split('::').map((side, i, all) => digitsOf(side, i === all.length - 1));
  const [head = '', tail = ''] = sides;
  const given = head + tail;
  const isComplete = sides.length === 1 ? given.length === 32 : sides.length === 2 && given.length < 32;
  return isComplete && !given.includes('?')
    ? firstIpv6 + BigInt(`0x${head.padEnd(32 - tail.length, '0')}${tail}`)
    : undefined;
}

function rangeOf(text: string): readonly [bigint, bigint] | undefined {
  const [, network, bits] = /^([^/]*)\/(0|[1-9]\d{0,2})$/.exec(text) ?? [];
  const [first, last = first, ...others] = (network ?? text).split('-').map((part) => addressOf(part) ?? -1n);
  if (first! < 0n || last! < first! || others.length > 0 || first! < firstIpv6 !== last! < firstIpv6) return undefined;
  if (bits === undefined) return [first!, last!];
  const free = (first! < firstIpv6 ? 32n : 128n) - BigInt(bits);
  if (free < 0n || text.includes('-')) return undefined;
  return [(first! >> free) << free, first! | ((1n << free) - 1n)];
}

/** What all IPv4 addresses of a range begin with, such as `10.1.`. IPv6 has several ways to write an address. */
export function prefixOfRange(text: string): string {
  const [first, last] = rangeOf(text)!;
  let prefix = '';
  for (let shift = 24n; first < firstIpv6 && shift >= 0n && first >> shift === last >> shift; shift -= 8n)
    prefix += `${(first >> shift) & 255n}${shift > 0n ? '.' : ''}`;
  return prefix;
}

/** A whole run of digits and dots with four numbers. An IPv4 address at the end of an IPv6 address is part of that one. */
const ipv4Candidates = /\d{1,3}\.(?<!(?:\d\.+|::ffff:)\d{1,3}\.|\d{4}\.)\d{1,3}\.\d{1,3}\.\d{1,3}(?![\d.])/gi;
const ipv6Candidates = /(?:::|[\da-f])[\da-f:.]*/gi;

/**
 * Returns a test of whether a text has an address of the range anywhere in it.
 * @throws ArgumentError if the range is invalid
 */
export function compileIpRange(text: string): (text: string) => boolean {
  const range = rangeOf(text);
  if (!range)
    throw new ArgumentError(
      `ip: invalid pattern: ${quote(text)}; write an address, a range such as 10.0.0.1-10.0.0.9, or a network such as 10.0.0.0/8`,
    );
  const [first, last] = range;
  if (first < firstIpv6) return finderIn(ipv4Candidates, ipv4Of, Number(first), Number(last));
  return finderIn(ipv6Candidates, (found) => addressOf(found) ?? -1n, first, last);
}

function finderIn<T extends number | bigint>(candidates: RegExp, read: (found: string) => T, first: T, last: T) {
  return (line: string): boolean => {
    candidates.lastIndex = 0;
    for (let found = candidates.exec(line); found; found = candidates.exec(line)) {
      const address = read(found[0]);
      if (address >= first && address <= last) return true;
    }
    return false;
  };
}
