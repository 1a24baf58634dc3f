// Plugins of esbuild that keep a program from loading the parts of libraries that it doesn't use.
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import type { Plugin } from 'esbuild';

/** An `import` of this module calls all its getters, one of which loads undici. That takes longer than Node's own start. */
export const lazyHttp: Plugin = {
  name: 'lazy node:http',
  setup(b) {
    b.onResolve({ filter: /^node:http$/ }, ({ path }) => ({ path, namespace: 'builtin' }));
    b.onLoad({ filter: /./, namespace: 'builtin' }, () => ({
      contents: "module.exports = process.getBuiltinModule('node:http');",
    }));
  },
};

/** Modules that are slow to load, and that a command needs only with some settings. Their exports are plain objects. */
const rarelyUsed =
  /^(yaml|node:(child_process|crypto|dns|http|http2|https|readline|readline\/promises|tls|v8|vm|worker_threads|zlib))$/;

/** Loads these modules when one of their exports is first read. */
export const loadedOnUse: Plugin = {
  name: 'load on use',
  setup(b) {
    b.onResolve({ filter: rarelyUsed }, ({ kind, path, resolveDir }) =>
      kind === 'import-statement' ? { path, namespace: 'on-use', pluginData: resolveDir } : undefined,
    );
    b.onLoad({ filter: /./, namespace: 'on-use' }, ({ path, pluginData: resolveDir }) => {
      const names = Object.keys(createRequire(join(resolveDir, 'index.js'))(path));
      const contents = `let loaded;
        for (const name of ${JSON.stringify(names)})
          Object.defineProperty(exports, name, { enumerable: true, get: () => (loaded ??= require('${path}'))[name] });`;
      return { contents, resolveDir };
    });
    // The sources hide this library from bundlers, because the single process doesn't use it. It has 60 files.
    b.onLoad({ filter: /control-plane-channel\.ts$/ }, async ({ path }) => ({
      contents: (await readFile(path, 'utf8')).replace('createRequire(import.meta.url)(', 'require('),
      loader: 'ts',
    }));
    b.onResolve({ filter: /^@grpc\/proto-loader$/ }, () => ({ external: true }));
  },
};

/** Zod's messages in other languages are half of its code. */
export const englishZod: Plugin = {
  name: 'English zod',
  setup: (b) =>
    b.onLoad({ filter: /\/zod\/v4\/locales\/index\.js$/ }, () => ({
      contents: "export { default as en } from './en.js';",
    })),
};

/**
 * esbuild makes a chunk for each set of dynamic imports that reach a file, which gives hundreds, and Node takes about a
 * millisecond for each. Here every dynamic import reaches the whole entry point, whose files thus stay together.
 */
export const startInOneChunk = (entryPoint: string): Plugin => ({
  name: 'start in one chunk',
  setup(b) {
    b.onResolve({ filter: /^(\.|@signaldb\/)/ }, async ({ kind, path: name, resolveDir }) => {
      if (kind !== 'dynamic-import') return undefined;
      const { path } = await b.resolve(name, { kind: 'import-statement', resolveDir });
      return path.endsWith('.ts') ? { path: relative(dirname(entryPoint), path), namespace: 'later' } : undefined;
    });
    b.onLoad({ filter: /./, namespace: 'later' }, ({ path }) => ({
      contents: `import ${JSON.stringify(entryPoint)}; export * from ${JSON.stringify(`./${path}`)};`,
      resolveDir: dirname(entryPoint),
    }));
  },
});
