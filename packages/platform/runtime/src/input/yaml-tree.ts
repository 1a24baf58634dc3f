import { type Alias, isAlias, isMap, isScalar, isSeq, type Node } from 'yaml';
import { InputError } from './input-error.ts';
import { quoteAdvice, typingProblem } from './yaml-problems.ts';
import { parseSyntax, type YamlLimits, type YamlSyntax, yamlLimits } from './yaml-syntax.ts';

/** A value in a YAML file, with its line. Aliases and merge keys are resolved. */
export type YamlNode = YamlScalar | YamlList | YamlMap;

export interface YamlScalar {
  readonly kind: 'scalar';
  readonly line: number;
  /** The value as it was typed: `007` stays `007`, whatever type YAML gives it. Null if the value is empty or null. */
  readonly text: string | null;
  /** For a block (`|` or `>`): its text with the last line ends, which `text` leaves out. */
  readonly block?: string;
  /** Why YAML may have read something else than the author meant. It matters for secrets, whose value nobody sees. */
  readonly warning?: string;
}

export interface YamlList {
  readonly kind: 'list';
  readonly line: number;
  readonly items: readonly YamlNode[];
}

export interface YamlMap {
  readonly kind: 'map';
  readonly line: number;
  readonly entries: readonly { readonly key: string; readonly line: number; readonly value: YamlNode }[];
}

export interface YamlOptions {
  /** Replace some of `yamlLimits`. */
  readonly limits?: Partial<YamlLimits>;
  /** Accepts values that look like mistakes, such as `${NAME}`. For files that were written for another program. */
  readonly isForeign?: boolean;
}

/**
 * Parses YAML, of which JSON is a subset. Rejects what YAML would silently drop or change, and input beyond the limits.
 * The time is in proportion to the input. All aliases of an anchor share its node.
 * @returns undefined if the text has no content
 * @throws InputError
 */
export function parseYaml(text: string, options: YamlOptions = {}): YamlNode | undefined {
  const limits = { ...yamlLimits, ...options.limits };
  const syntax = parseSyntax(text, limits);
  return syntax && treeOf(syntax, limits, options.isForeign ?? false);
}

/** A node as plain objects and arrays. Scalars stay strings or null, since only their reader knows their type. */
export function plainYaml(node: YamlNode): unknown {
  if (node.kind === 'scalar') return node.text;
  if (node.kind === 'list') return node.items.map(plainYaml);
  return Object.fromEntries(node.entries.map(({ key, value }) => [key, plainYaml(value)]));
}

const standardTag = /^tag:yaml\.org,2002:(str|int|float|bool|null|map|seq)$/;

/** What an alias adds to the expanded file. */
interface Anchored {
  readonly tree: YamlNode;
  readonly values: number;
  readonly characters: number;
  readonly height: number;
}

function treeOf({ document, aliases, lineAt }: YamlSyntax, limits: YamlLimits, isForeign: boolean): YamlNode {
  /** An anchor is undefined while its own content is read. */
  const anchors = new Map<string, Anchored | undefined>();
  const expanded = { values: 0, characters: 0, depth: 0 };

  function count(values: number, characters: number, depth: number, line: number): void {
    expanded.values += values;
    expanded.characters += characters;
    expanded.depth = Math.max(expanded.depth, depth);
    const excess =
      (expanded.values > limits.values && `${limits.values} values`) ||
      (expanded.characters > limits.characters && `${limits.characters} characters`) ||
      (depth > limits.depth && `${limits.depth} levels of nesting`);
    if (excess)
      throw new InputError(`the YAML has more than ${excess}, counting what aliases repeat. Make it smaller`, line);
  }

  function convert(value: unknown, ownerLine: number, depth: number): YamlNode {
    const node = value as Node | null;
    if (!node) return { kind: 'scalar', line: ownerLine, text: null };
    const line = node.range ? lineAt(node.range[0]) : ownerLine;
    if (isAlias(node)) return expand(node, line, depth);
    if (node.tag !== undefined && !standardTag.test(node.tag))
      throw new InputError(`YAML reads a word that begins with ! as a tag, and drops it. ${quoteAdvice}`, line);
    if (node.anchor === undefined) return contentOf(node, line, depth);

    const before = { ...expanded };
    anchors.set(node.anchor, undefined);
    expanded.depth = depth;
    const tree = contentOf(node, line, depth);
    const [values, characters] = [expanded.values - before.values, expanded.characters - before.characters];
    anchors.set(node.anchor, anchors.get(node.anchor) ?? { tree, values, characters, height: expanded.depth - depth });
    expanded.depth = Math.max(expanded.depth, before.depth);
    return tree;
  }

  function expand({ source }: Alias, line: number, depth: number): YamlNode {
    const target = anchors.get(source);
    if (!target) throw new InputError(`YAML reads a value that begins with * as an alias. ${quoteAdvice}`, line);
    count(target.values, target.characters, depth + target.height, line);
    return target.tree;
  }

  function contentOf(node: Node, line: number, depth: number): YamlNode {
    count(1, isScalar(node) ? (node.source?.length ?? 0) : 0, depth, line);
    if (isSeq(node)) return { kind: 'list', line, items: node.items.map((item) => convert(item, line, depth + 1)) };
    return isMap(node) ? mapOf(node.items, line, depth + 1) : scalarOf(node, line);
  }

  function scalarOf(node: Node, line: number): YamlScalar {
    const { value, source = '', type, anchor } = node as Node & { value: unknown; source?: string; type?: string };
    const problem = !isForeign && typingProblem(source, type);
    if (problem) throw new InputError(problem, line);
    const scalar: YamlScalar = type?.startsWith('BLOCK')
      ? { kind: 'scalar', line, text: source.replace(/(?<!\n)\n+$/, ''), block: source }
      : { kind: 'scalar', line, text: value === null ? null : source };
    if (anchor === undefined || aliases.has(anchor)) return scalar;
    const warning = `YAML reads a word that begins with & as an anchor, and drops it. ${quoteAdvice}`;
    return { ...scalar, warning };
  }

  function mapOf(pairs: readonly { key: unknown; value: unknown }[], line: number, depth: number): YamlMap {
    const entries = new Map<string, YamlMap['entries'][number]>();
    for (const pair of pairs) {
      const key = convert(pair.key, line, depth);
      if (key.kind !== 'scalar' || key.text === null)
        throw new InputError(
          `a name is expected here. Templates such as {{ … }} are not filled in. ${quoteAdvice}`,
          key.line,
        );
      // In { password: ab,cd } and { password:abcd }, the "key" is a part of the secret.
      if (pair.value === null)
        throw new InputError(
          `expected "key: value", with a space after the colon. Within { }, a comma ends a value. ${quoteAdvice}`,
          key.line,
        );
      if (entries.has(key.text))
        throw new InputError('not valid YAML: this key appears twice. Remove one, or join their contents', key.line);
      entries.set(key.text, { key: key.text, line: key.line, value: convert(pair.value, key.line, depth) });
    }
    const merged = entries.get('<<')?.value;
    entries.delete('<<');
    for (const other of merged?.kind === 'list' ? merged.items : merged ? [merged] : []) {
      if (other.kind !== 'map') throw new InputError('"<<" needs the alias of a mapping', other.line);
      for (const entry of other.entries) if (!entries.has(entry.key)) entries.set(entry.key, entry);
    }
    return { kind: 'map', line, entries: [...entries.values()] };
  }

  return convert(document.contents, 1, 0);
}
