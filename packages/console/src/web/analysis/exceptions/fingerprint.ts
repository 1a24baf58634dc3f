// Decides which exceptions of one type are the same bug: those with the same innermost frame of the application, or else
// with the same pattern of their message.
import { type Frame, parseStack, type StackSection } from '../../model/traces/stack-trace.ts';

/** A field that consists of these strings, with anything between them. The server tests that with a plain search. */
export interface Mark {
  readonly field: 'service' | 'type' | 'message' | 'stack';
  readonly parts: readonly string[];
}

/** An exception has a signature if it has all of its marks. */
export type Signature = readonly Mark[];

export interface Fingerprint {
  /** Equal for the exceptions of one bug, also after lines have moved. */
  readonly id: string;
  /** The innermost frame of the application, if there is one. */
  readonly frame: Frame | undefined;
  /** The type of the root cause. Empty without one. */
  readonly cause: string;
  /** These find the bug in any release. They may also find a bug in a function that it calls. */
  readonly anyLine: Signature;
  /** These find it only at this line. */
  readonly thisLine: Signature;
}

const messageCharsMax = 200;
/** Quoted values, URLs, addresses, and words with a digit. A quoted name of a missing property is no value. */
const variable =
  /(?<!\w|reading |setting |attribute )(?:'[^']*'|"[^"]*")|\b\w+:\/\/\S+|[\w.+-]+@[\w.-]+|\b[a-f]{8,}\b|[\w-]*\d(?:[\w-]|[.,:]\d)*/g;

/** The constant parts of a message's first line. */
function messageParts(message: string): string[] {
  const line = message.split('\n', 1)[0]!;
  // The cut must neither leave half a value, nor depend on the lengths of values.
  const masked = line
    .slice(0, 5 * messageCharsMax)
    .replace(variable, '\n')
    .replace(/\n[\s,]*\n/g, '\n');
  const kept = masked.slice(0, messageCharsMax).replace(/[\ud800-\udbff]$/, '');
  const isCut = line !== message || kept !== masked || line.length > 5 * messageCharsMax;
  return `${kept}${isCut ? '\n' : ''}`.split(/\n+/);
}

/** A message with `_` in place of its values. */
export const messagePattern = (message: string): string => messageParts(message).join('_');

/** An exception with its causes. One that was thrown while another was being handled begins a chain of its own. */
function chainsOf(sections: readonly StackSection[]): StackSection[][] {
  const chains: StackSection[][] = [];
  for (const section of sections)
    if (section.kind === 'cause') chains.at(-1)?.push(section);
    else if (section.kind !== 'other') chains.push([section]);
  return chains;
}

/** Programs wrap many causes in one place, so the deepest cause with a frame of the application decides. */
const culpritOf = (chain: readonly StackSection[]): Frame | undefined =>
  chain.toReversed().flatMap(({ frames }) => frames.filter(({ isLibrary }) => !isLibrary))[0];

const inStack = (parts: readonly string[]): Mark => ({ field: 'stack', parts: ['', ...parts.filter(Boolean), ''] });

export function fingerprintOf({ message, stack }: { readonly message: string; readonly stack: string }): Fingerprint {
  const chains = chainsOf(parseStack(stack));
  const frames = chains.flatMap((chain) => culpritOf(chain) ?? []);
  const root = chains[0]?.slice(1).at(-1);
  const cause = /^[\w.$]+/.exec(root?.heading ?? '')?.[0] ?? '';
  const needsMessage = frames[0]?.isAmbiguous ?? true;
  const shared: Mark[] = [
    ...(cause ? [inStack([cause])] : []),
    ...(needsMessage ? [{ field: 'message', parts: messageParts(message) } as const] : []),
    ...(stack ? [] : [{ field: 'stack', parts: [''] } as const]),
  ];
  // Without this, the signature would also fit a bug with the same message and a frame of the application.
  const outermost = frames.length === 0 ? chains[0]?.[0]?.frames.slice(-1) : undefined;
  return {
    id: [...frames.map(({ id }) => id), cause, needsMessage && messagePattern(message)].filter(Boolean).join(' | '),
    ...{ frame: frames[0], cause },
    anyLine: [...frames.map(({ anyLine }) => inStack(anyLine)), ...shared],
    thisLine: [...(outermost ?? frames).map(({ thisLine }) => inStack(thisLine)), ...shared],
  };
}

function hasParts(text: string, parts: readonly string[]): boolean {
  if (parts.length === 1) return text === parts[0];
  let at = parts[0]!.length;
  for (const part of parts.slice(1, -1)) {
    const found = text.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return text.startsWith(parts[0]!) && text.slice(at).endsWith(parts.at(-1)!);
}

/** Whether the server would find an exception by a signature. */
export const hasSignature = (exception: Readonly<Record<Mark['field'], string>>, signature: Signature): boolean =>
  signature.every(({ field, parts }) => hasParts(exception[field], parts));
