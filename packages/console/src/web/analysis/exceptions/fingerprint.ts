// Decides which exceptions of one type are the same bug: those of the same place in the application, or else those with
// the same pattern of their message.
import { type Frame, parseStack, readHeading, type StackSection } from '../../model/stacks/stack-trace.ts';
import { patternOf, patternsOf } from './message-pattern.ts';

/** A field that consists of these strings, with anything between them. The server tests that with a plain search. */
export interface Mark {
  readonly field: 'service' | 'type' | 'message' | 'stack';
  readonly parts: readonly string[];
}

/** An exception has a signature if it has all of its marks. */
export type Signature = readonly Mark[];

/** What a span or a log line says about an exception. Its strings are empty if they are unknown. */
export interface Thrown {
  readonly message: string;
  readonly stack: string;
  /** The resource's `telemetry.sdk.language`. */
  readonly language?: string | undefined;
  readonly version?: string;
  /** The name of its span. */
  readonly operation?: string;
}

export interface Fingerprint {
  /** The functions, the cause, and the message unless the frame is certain. It stays the same when lines move. */
  readonly scope: string;
  /** The scope and the lines. Exceptions with the same id are one bug. */
  readonly id: string;
  readonly pattern: string;
  /** The innermost frame of the application, if there is one. */
  readonly frame: Frame | undefined;
  /** The type of the root cause. Empty without one. */
  readonly cause: string;
  /** These find the bug in any release. They may also find another bug in its function, or in one that this calls. */
  readonly anyLine: Signature;
  /** These find it only at this line. */
  readonly thisLine: Signature;
}

/** An exception with its causes. One that was thrown while another was being handled begins a chain of its own. */
function chainsOf(sections: readonly StackSection[]): StackSection[][] {
  const chains: StackSection[][] = [];
  for (const section of sections)
    if (section.kind === 'cause') chains.at(-1)?.push(section);
    else if (section.kind !== 'other') chains.push([section]);
  return chains;
}

/**
 * Programs wrap many causes in one place, so the deepest cause with a frame of the application decides. If code of another
 * owner has called that frame, either of the two may be a library that no list names, so both count.
 */
function culpritsOf(chain: readonly StackSection[]): Frame[] {
  const [first, ...others] = chain.toReversed().flatMap(({ frames }) => frames.filter(({ isLibrary }) => !isLibrary));
  const caller = first?.owner && others.find(({ owner }) => owner && owner !== first.owner);
  if (caller) return [{ ...first, isUncertain: true }, caller];
  return first ? [first] : [];
}

export const inStack = (parts: readonly string[]): Mark => ({
  field: 'stack',
  parts: ['', ...parts.filter(Boolean), ''],
});

const linesSeparator = ' @ ';

/** The scope that a fingerprint's id begins with. */
export const scopeOfId = (id: string): string => id.split(linesSeparator)[0]!;

export function fingerprintOf({ message, stack, language }: Thrown, pattern = patternOf(message)): Fingerprint {
  const chains = chainsOf(parseStack(stack, language));
  const frames = chains.flatMap(culpritsOf);
  const root = chains[0]?.slice(1).at(-1);
  const cause = (root && readHeading(root)?.type) ?? '';
  const needsMessage = frames.length === 0 || frames[0]!.isUncertain;
  const inMessage: Mark = { field: 'message', parts: pattern.split('\n') };
  const shared: Mark[] = [
    ...(cause ? [inStack([cause])] : []),
    ...(needsMessage ? [inMessage] : []),
    ...(stack ? [] : [{ field: 'stack', parts: [''] } as const]),
  ];
  // Without this, the signature would also fit a bug with the same message and a frame of the application.
  const outermost = frames.length === 0 ? chains[0]?.[0]?.frames.slice(-1) : undefined;
  const scope = [...frames.map(({ id }) => id), cause, needsMessage && pattern.replaceAll('\n', '_')]
    .filter(Boolean)
    .join(' | ');
  const lines = frames.map(({ name, line, column }) => (column ? `${line}:${column}` : line || name));
  const isUnnamed = frames[0]?.isAnonymous && !needsMessage;
  return {
    ...{ scope, id: [scope, ...lines].join(linesSeparator), pattern, frame: frames[0], cause },
    anyLine: [...frames.map(({ anyLine }) => inStack(anyLine)), ...shared, ...(isUnnamed ? [inMessage] : [])],
    thisLine: [...(outermost ?? frames).map(({ thisLine }) => inStack(thisLine)), ...shared],
  };
}

type Printed<T> = T & { readonly print: Fingerprint };

/**
 * Whether the exceptions of two places are one bug. In a named function, the same message shows that. An anonymous one
 * can't be told from its neighbours, so it has to look like a line that a release has moved.
 */
function isSameBug(own: readonly Printed<Thrown>[], others: readonly Printed<Thrown>[]): boolean {
  const shares = (key: (one: Printed<Thrown>) => unknown) => {
    const values = new Set(own.map(key));
    return others.some((one) => values.has(key(one)));
  };
  if (!shares(({ print }) => print.pattern)) return false;
  return (
    !own[0]!.print.frame?.isAnonymous || (shares(({ operation }) => operation) && !shares(({ version }) => version))
  );
}

/** Divides exceptions of one service and type into bugs. Within each, they keep their order. */
export function bugsOf<T extends Thrown>(exceptions: readonly T[]): Printed<T>[][] {
  const patterns = patternsOf(exceptions.map(({ message }) => message));
  // Most exceptions of a bug have the same stack, and parsing it is most of the work.
  const prints = new Map<string, Fingerprint>();
  const printed = exceptions.map((one, i) => {
    const key = JSON.stringify([one.language, patterns[i], one.stack]);
    if (!prints.has(key)) prints.set(key, fingerprintOf(one, patterns[i]));
    return { ...one, print: prints.get(key)! };
  });
  const lineOf = ([one]: Printed<T>[]) => Number(one!.print.frame?.line ?? 0);
  // Of several lines that have moved, the first stays the first.
  const places = [...Map.groupBy(printed, ({ print }) => print.id).values()].sort((a, b) => lineOf(a) - lineOf(b));
  const bugs: Printed<T>[][] = [];
  const bugOf = new Map<string, number>();
  for (const place of places) {
    const found = bugs.findIndex((bug) => bug[0]!.print.scope === place[0]!.print.scope && isSameBug(bug, place));
    const index = found < 0 ? bugs.length : found;
    bugs[index] = [...(bugs[index] ?? []), ...place];
    bugOf.set(place[0]!.print.id, index);
  }
  return [...Map.groupBy(printed, ({ print }) => bugOf.get(print.id)).values()];
}

/** Whether a text consists of these strings, with anything between them. */
export function hasParts(text: string, parts: readonly string[]): boolean {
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
