import { describe, expect, it } from '@jest/globals';
import { type Catalog, CatalogError } from '@signaldb/iceberg';
import type { StoredCatalog } from '@signaldb/iceberg-catalog';
import { createLogger } from '@signaldb/runtime';
import { createReachableCatalog } from './reachable-catalog.ts';

type Answer = () => Promise<string[]>;

const names =
  (name: string): Answer =>
  async () => [name];
const fails =
  (code: 'ServiceUnavailableException' | 'NoSuchNamespaceException', message: string): Answer =>
  async () => {
    throw new CatalogError(code, message);
  };
const isAway = fails('ServiceUnavailableException', 'no response');
const isSilent: Answer = () => new Promise(() => {});

/** A catalog and a store whose next answers the test chooses. */
function scripted() {
  const asked: string[] = [];
  const state = { catalog: names('catalog'), stored: names('stored'), nowMs: 0 };
  const catalog = {
    listTables: () => {
      asked.push('catalog');
      return state.catalog();
    },
  } as Partial<Catalog> as Catalog;
  const stored = {
    listTables: () => {
      asked.push('stored');
      return state.stored();
    },
  } as Partial<StoredCatalog> as StoredCatalog;
  const logger = createLogger({ level: 'silent' });
  const reachable = createReachableCatalog({ catalog, stored, logger, now: () => state.nowMs, answerMsMax: 50 });
  return { state, asked, list: () => reachable.listTables('a') };
}

describe('createReachableCatalog', () => {
  it('asks the catalog alone while it answers', async () => {
    const { state, asked, list } = scripted();
    expect(await list()).toEqual(['catalog']);
    state.catalog = fails('NoSuchNamespaceException', 'none');
    await expect(list()).rejects.toThrow('none');
    expect(asked).toEqual(['catalog', 'catalog']);
  });

  it('reads the store while the catalog is silent, and asks it again later', async () => {
    const { state, asked, list } = scripted();
    state.catalog = isSilent;
    expect(await list()).toEqual(['stored']);
    expect(await list()).toEqual(['stored']);
    expect(asked).toEqual(['catalog', 'stored', 'stored']);
    state.catalog = names('catalog');
    state.nowMs = 5000;
    expect(await list()).toEqual(['catalog']);
    expect(await list()).toEqual(['catalog']);
  });

  it('asks the catalog each time if it says at once that it can’t answer, since it may be back the next moment', async () => {
    const { state, asked, list } = scripted();
    state.catalog = isAway;
    expect(await list()).toEqual(['stored']);
    expect(await list()).toEqual(['stored']);
    expect(asked).toEqual(['catalog', 'stored', 'catalog', 'stored']);
    state.catalog = names('catalog');
    expect(await list()).toEqual(['catalog']);
  });

  it('reads the store for a while if the catalog takes long to fail', async () => {
    const { state, asked, list } = scripted();
    state.catalog = async () => {
      state.nowMs += 500;
      return isAway();
    };
    expect(await list()).toEqual(['stored']);
    expect(await list()).toEqual(['stored']);
    expect(asked).toEqual(['catalog', 'stored', 'stored']);
  });

  it('asks the catalog again as soon as a late answer comes', async () => {
    const { state, list } = scripted();
    const late = Promise.withResolvers<string[]>();
    state.catalog = () => late.promise;
    expect(await list()).toEqual(['stored']);
    state.catalog = names('catalog');
    expect(await list()).toEqual(['stored']);
    late.resolve([]);
    await late.promise;
    expect(await list()).toEqual(['catalog']);
  });

  it('believes the store if it says that something doesn’t exist', async () => {
    const { state, list } = scripted();
    state.catalog = isAway;
    state.stored = fails('NoSuchNamespaceException', 'none');
    await expect(list()).rejects.toThrow('none');
    await expect(list()).rejects.toThrow('none');
  });

  it('passes on the catalog’s answer if the store can’t tell', async () => {
    const { state, list } = scripted();
    state.catalog = isAway;
    state.stored = fails('ServiceUnavailableException', 'unclear');
    await expect(list()).rejects.toThrow('no response');
    state.catalog = names('catalog');
    expect(await list()).toEqual(['catalog']);
  });
});
