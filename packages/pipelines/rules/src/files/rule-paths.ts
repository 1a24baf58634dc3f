// Finds rule files. Their content tells them from other files, and whatever is left out has a reason to report.
import { globSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { InputError, operatorYamlLimits, readTextFile } from '@signaldb/runtime';
import { type TypedYaml, YamlFileError } from '@signaldb/runtime/typed-yaml';
import { anyMapping, readDocuments } from './documents.ts';
import { type FileGroup, readRules } from './read-rules.ts';

type Content = 'rules' | 'tests';

/** An entry that a path, a directory or a pattern names. */
export interface FoundFile {
  readonly path: string;
  /** The tenant in Loki's layout, `DIRECTORY/TENANT/FILE`. A file may name another one. */
  readonly tenant?: string | undefined;
  /** Why it isn't a file with the wanted content. Undefined if it is one, valid or not. This may read the file. */
  skipReason(wanted: Content): string | undefined;
}

/** The tenant of Loki without authentication. Its data arrives here without a tenant. */
const lokiTenant = 'fake';
/** A file with such a name is meant to be read, so that it is reported as invalid if its content is unknown. */
const yamlName = /\.(?:ya?ml|rules|json)$/i;
/** Backups, templates and documents. They may contain rules that mustn't run. */
const copyName = /[~#]$|\.(?:ya?ml|rules|json)[._-](?!txt$)|\.(?:bak|backup|old|orig|tmp|off|disabled|md)$/i;

/** Directories of rules that are put aside. */
const asideName = /^(?:archived?|old|backups?|examples?|disabled)$/i;

/** The keys at the top of a file. In an invalid file, those at the start of a line count. */
function topKeysOf(text: string): string[] {
  try {
    const keysOf = (document: TypedYaml) => Object.keys(document.read([], anyMapping) ?? {});
    return readDocuments(text, operatorYamlLimits, (documents) => documents.flatMap(keysOf));
  } catch (error) {
    if (!(error instanceof YamlFileError)) throw error;
    return text.match(/^\w+(?=:)/gm) ?? [];
  }
}

function contentOf(path: string): Content | undefined {
  try {
    if (statSync(path).size > operatorYamlLimits.bytes) return undefined;
    const text = readTextFile(path);
    const keys = topKeysOf(text);
    if (keys.includes('groups') || (keys.includes('kind') && text.includes('PrometheusRule'))) return 'rules';
    return keys.includes('tests') ? 'tests' : undefined;
  } catch {
    // If the file is meant to be read, reading it reports the cause.
    return undefined;
  }
}

function contentReason(path: string, wanted: Content, isMeant: boolean): string | undefined {
  const content = contentOf(path);
  if (content === wanted || (content === undefined && isMeant)) return undefined;
  return content === 'tests' ? 'it has unit tests' : `it has no "${wanted === 'rules' ? 'groups' : 'tests'}"`;
}

function entryReason(path: string, wanted: Content): string | undefined {
  const name = basename(path);
  if (isDirectory(path)) return 'it is a directory; add its path to read it';
  // Reading a pipe would block.
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === false) return 'it is not a regular file';
  if (name.startsWith('.') || (!yamlName.test(name) && copyName.test(name)))
    return 'its name is that of a hidden file, a backup or a document; rename it to read it';
  return contentReason(path, wanted, yamlName.test(name));
}

const isDirectory = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** A Kubernetes volume has each file a second time, in directories whose names begin with two dots. */
const entriesOf = (directory: string): string[] =>
  readdirSync(directory)
    .filter((name) => !name.startsWith('..'))
    .sort()
    .map((name) => join(directory, name));

/**
 * Subdirectories are tenants only in a directory without rule files of its own. Otherwise they more likely have old
 * rules or those of a topic, whose `absent` would fire in a tenant without data.
 */
function filesOfDirectory(directory: string): FoundFile[] {
  const entries = entriesOf(directory);
  let hasOwnRules: boolean | undefined;
  function layoutReason(name: string): string | undefined {
    if (name === lokiTenant) return undefined;
    const remedy = `add the path of ${name} to read it, with "tenant:" in each file unless the tenant is default`;
    if (asideName.test(name)) return `the name of its directory is not taken for a tenant; ${remedy}`;
    hasOwnRules ??= entries.some((path) => entryReason(path, 'rules') === undefined);
    return hasOwnRules ? `subdirectories are tenants only if no rule file is beside them; ${remedy}` : undefined;
  }
  return entries.flatMap((path): FoundFile[] => {
    const name = basename(path);
    if (!isDirectory(path) || name.startsWith('.'))
      return [{ path, skipReason: (wanted) => entryReason(path, wanted) }];
    try {
      return entriesOf(path).map((file) => ({
        path: file,
        tenant: name === lokiTenant ? 'default' : name,
        skipReason: (wanted) => entryReason(file, wanted) ?? (wanted === 'rules' ? layoutReason(name) : undefined),
      }));
    } catch (error) {
      // A directory such as lost+found mustn't keep its neighbours from being read.
      return [{ path, skipReason: () => `it can't be listed (${(error as NodeJS.ErrnoException).code})` }];
    }
  });
}

function filesOf(path: string): FoundFile[] {
  if (isDirectory(path)) return filesOfDirectory(path);
  if (!/[*?[]/.test(path) || statSync(path, { throwIfNoEntry: false })) return [{ path, skipReason: () => undefined }];
  return globSync(path)
    .sort()
    .map((match) => ({
      path: match,
      skipReason: (wanted) => (isDirectory(match) ? entryReason(match, wanted) : contentReason(match, wanted, true)),
    }));
}

/**
 * Expands directories and patterns such as `rules/*.yml`. Other paths stay, whether they exist or not. If several paths
 * lead to a file, the longest one decides about its tenant.
 */
export function findFiles(paths: readonly string[]): FoundFile[] {
  const byPath = new Map<string, { readonly file: FoundFile; readonly given: string }>();
  for (const given of paths)
    for (const file of filesOf(given))
      if (given.length > (byPath.get(file.path)?.given.length ?? -1)) byPath.set(file.path, { file, given });
  return Array.from(byPath.values(), ({ file }) => file);
}

/** The paths of the rule files that `findFiles` finds. */
export const expandPaths = (paths: readonly string[]): string[] =>
  findFiles(paths).flatMap((file) => (file.skipReason('rules') ? [] : [file.path]));

/** Reads a file in any encoding that editors save. @throws YamlFileError */
export function textOfFile(file: string): string {
  try {
    return readTextFile(file);
  } catch (error) {
    throw error instanceof InputError ? YamlFileError.of(error.message, error.line) : error;
  }
}

/** Whether a file has nothing but comments, as while a program writes it. @throws YamlFileError */
export const isEmptyFile = (file: string): boolean =>
  readDocuments(textOfFile(file), operatorYamlLimits, ({ length }) => length === 0);

/** Reads a rule file from disk. @throws YamlFileError */
export const readRuleFile = (file: string): FileGroup[] => readRules(textOfFile(file), { limits: operatorYamlLimits });
