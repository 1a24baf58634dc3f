// The argument of `ip("…")`: one address, a range or a network.

import { isIP } from 'node:net';
import { ArgumentError } from '@signaldb/query-kit/errors';
import { quote } from './quote.ts';

/** IPv6 addresses are numbered after all IPv4 addresses, so that no range has both kinds. */
const firstIpv6 = 1n << 128n;

const ipv4Number = (text: string): number => text.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);

function addressOf(text: string): bigint | undefined {
  const version = text.length <= 45 && !text.includes('%') ? isIP(text) : 0;
  if (version !== 6) return version === 4 ? BigInt(ipv4Number(text)) : undefined;
  const digitsOf = (groups: string) =>
    groups === ''
      ? ''
      : groups
          .split(':')
          .map((group) =>
            group.includes('.') ? ipv4Number(group).toString(16).padStart(8, '0') : group.padStart(4, '0'),
          )
          .join('');
  const [head, tail = ''] = text.split('::').map(digitsOf);
  return firstIpv6 + BigInt(`0x${head!.padEnd(32 - tail.length, '0')}${tail}`);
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
  const isIpv4 = first < firstIpv6;
  // An IPv4 address at the end of an IPv6 address is part of that address.
  const candidates = isIpv4 ? /(?:::ffff:)?\d[\d.]*/gi : /(?:::|[\da-f])[\da-f:.]*/gi;
  return (line) => {
    for (const [candidate] of line.matchAll(candidates)) {
      const address = addressOf(candidate);
      if (address !== undefined && address >= first && address <= last) return true;
    }
    return false;
  };
}
