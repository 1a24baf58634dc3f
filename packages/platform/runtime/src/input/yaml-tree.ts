import { type Document, isAlias, isMap, isScalar, isSeq, LineCounter, type Node, parseAllDocuments, visit } from 'yaml';
import { InputError } from './input-error.ts';
import { quoteAdvice, syntaxProblem, typingProblem } from './yaml-problems.ts';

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
  readonly doubt?: string;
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

/**
 * Parses YAML, of which JSON is a subset. Refuses what YAML would silently drop or change.
 * @returns undefined if the text has no content
 * @throws InputError
 */
export function parseYaml(text: string): YamlNode | undefined {
  const lineCounter = new LineCounter();
  const lineAt = (offset: number) => lineCounter.linePos(offset).line;
  const documents = parseAllDocuments(text, { lineCounter, prettyErrors: false });
  const [broken] = documents.flatMap(({ errors }) => errors);
  if (broken) {
    const line = lineAt(Math.min(broken.pos[0], text.trimEnd().length));
    throw new InputError(`not valid YAML: ${syntaxProblem(broken, text.split('\n')[line - 1] ?? '')}`, line);
  }
  const [document, second] = documents.filter(
    ({ contents }) => contents && !(isScalar(contents) && contents.value === null),
  );
  if (second) throw new InputError('a second document begins here. Remove the line "---"', lineAt(second.range[0]));
  return document && treeOf(document, lineAt);
}

const standardTag = /^tag:yaml\.org,2002:(str|int|float|bool|null|map|seq)$/;

function treeOf(document: Document.Parsed, lineAt: (offset: number) => number): YamlNode {
  const aliases = new Set<string>();
  visit(document, { Alias: (_, { source }) => void aliases.add(source) });
  const parents = new Set<unknown>();

  function convert(value: unknown, ownerLine: number): YamlNode {
    const node = value as Node | null;
    if (!node) return { kind: 'scalar', line: ownerLine, text: null };
    const line = node.range ? lineAt(node.range[0]) : ownerLine;
    if (isAlias(node)) {
      const target = node.resolve(document);
      if (target && !parents.has(target)) return convert(target, line);
      throw new InputError(`YAML reads a value that begins with * as an alias. ${quoteAdvice}`, line);
    }
    if (node.tag !== undefined && !standardTag.test(node.tag))
      throw new InputError(`YAML reads a word that begins with ! as a tag, and drops it. ${quoteAdvice}`, line);
    parents.add(node);
    const tree = isSeq(node)
      ? ({ kind: 'list', line, items: node.items.map((item) => convert(item, line)) } as const)
      : isMap(node)
        ? mapOf(node.items, line)
        : scalarOf(node, line);
    parents.delete(node);
    return tree;
  }

  function scalarOf(node: Node, line: number): YamlScalar {
    const { value, source = '', type, anchor } = node as Node & { value: unknown; source?: string; type?: string };
    const problem = typingProblem(source, type);
    if (problem) throw new InputError(problem, line);
    const scalar: YamlScalar = type?.startsWith('BLOCK')
      ? { kind: 'scalar', line, text: source.replace(/\n+$/, ''), block: source }
      : { kind: 'scalar', line, text: value === null ? null : source };
    if (anchor === undefined || aliases.has(anchor)) return scalar;
    const doubt = `YAML reads a word that begins with & as an anchor, and drops it. ${quoteAdvice}`;
    return { ...scalar, doubt };
  }

  function mapOf(pairs: readonly { readonly key: unknown; readonly value: unknown }[], line: number): YamlMap {
    const all = pairs.map((pair) => {
      const key = convert(pair.key, line);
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
      return { key: key.text, line: key.line, value: convert(pair.value, key.line) };
    });
    const entries = all.filter(({ key }) => key !== '<<');
    const merged = all.flatMap(({ key, value }) => (key !== '<<' ? [] : value.kind === 'list' ? value.items : [value]));
    for (const other of merged) {
      if (other.kind !== 'map') throw new InputError('"<<" needs the alias of a mapping', other.line);
      entries.push(...other.entries.filter(({ key }) => !entries.some((own) => own.key === key)));
    }
    return { kind: 'map', line, entries };
  }

  return convert(document.contents, 1);
}
