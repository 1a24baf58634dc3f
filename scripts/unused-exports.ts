// Finds unused exports. Types are left out, because callers can use them without naming them.

/** A source file, as far as its exports and names are concerned. */
export interface NamedSource {
  /** Relative to the repository, with slashes. */
  readonly path: string;
  readonly text: string;
}

/** Packages that are published (`npm run pack`). Other programs may use everything that their `index.ts` exports. */
const published = /^(?:proto|packages\/(?:grpc|flight|flight-sql|client))\//;
const isIndex = (path: string): boolean => path.endsWith('/index.ts');
const isTest = (path: string): boolean => /\.test\.ts$|\/testing\/|^tests\/|^bench\//.test(path);
const isProduct = (path: string): boolean => /^(?:packages|services)\//.test(path) && !isTest(path) && !isIndex(path);

const exportPattern = /^export (?:async )?(?:abstract )?(?:function\*?|const|class) ([\w$]+)/gm;
/** An export from another file isn't a use of the name. */
const passedOnPattern = /^export (?:type )?\{[^}]*\} from '[^']*';/gm;
const wordPattern = /[A-Za-z_$][\w$]*/g;

/** Returns one line for each exported value that no other source uses, or only tests do. */
export function unusedExports(sources: readonly NamedSource[]): string[] {
  const texts = sources.map(({ path, text }) => {
    const code = withoutComments(text);
    return { path, text: published.test(path) ? code : code.replace(passedOnPattern, '') };
  });
  const users = new Map<string, string[]>();
  for (const { path, text } of texts) {
    for (const word of new Set(text.match(wordPattern))) {
      const known = users.get(word);
      if (known === undefined) users.set(word, [path]);
      else known.push(path);
    }
  }
  const inUse = new Set(texts.flatMap(({ path, text }) => (isTest(path) ? [] : packagesIn(text))));
  return texts.flatMap(({ path, text }) => {
    if (!isProduct(path)) return [];
    // A new package has no callers at first.
    if (path.startsWith('packages/') && !inUse.has(packageOf(path))) return [];
    const names = new Set([...text.matchAll(exportPattern)].map(([, name]) => name!));
    return [...names].flatMap((name) => {
      const others = users.get(name)!.filter((other) => other !== path);
      if (others.some((other) => !isTest(other))) return [];
      const isUsedHere = text.replace(exportPattern, '').match(wordPattern)?.includes(name);
      if (others.length === 0)
        return [`${path}: nothing else uses ${name}; remove ${isUsedHere ? 'its "export"' : 'it'}`];
      return isUsedHere ? [] : [`${path}: only tests use ${name}; remove it, or move it to a directory "testing"`];
    });
  });
}

const packageOf = (path: string): string => /([^/]+)\/src\//.exec(path)?.[1] ?? '';

/** The packages of this repository that a source imports, by their folders. */
const packagesIn = (text: string): string[] => [...text.matchAll(/'@signaldb\/([a-z-]+)/g)].map(([, name]) => name!);

const withoutComments = (text: string): string => text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/^\s*\/\/.*$/gm, '');
