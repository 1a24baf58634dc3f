import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { serveCatalog } from '../catalog-server.ts';
import { mavenJar, runJava } from '../java-tool.ts';
import type { SuiteContext } from '../suite.ts';

/** Runs Iceberg's own tests for catalogs and their views. */
export const name = 'iceberg-kit';

const source = join(import.meta.dirname, '../java/IcebergKit.java');
const jars = [
  'org.apache.iceberg:iceberg-spark-runtime-4.1_2.13:1.12.0',
  'org.apache.iceberg:iceberg-core:1.12.0:jar:tests',
  'org.apache.iceberg:iceberg-api:1.12.0:jar:tests',
  'org.junit.platform:junit-platform-console-standalone:6.1.3',
  'org.assertj:assertj-core:3.27.7',
  'net.bytebuddy:byte-buddy:1.18.17',
  'org.slf4j:slf4j-api:2.0.20',
];

/**
 * Features that these tests expect and that this catalog handles differently, each with the tests that fail because of
 * it.
 */
const differences: Readonly<Record<string, readonly string[]>> = {
  'tables have format version 2 or 3': ['createTableTransaction[1]', 'replaceTableTransaction[1]'],
  'files stay in the directory of their namespace': [
    'createAndReplaceViewWithLocation',
    'createViewWithCustomMetadataLocation',
    'updateViewLocation',
  ],
  'a view stays in its namespace': ['renameViewUsingDifferentNamespace'],
  'names of namespaces have no slash': ['testNamespaceWithSlash'],
  'the catalog prescribes no properties': [
    'defaultViewProperties',
    'overrideViewProperties',
    'testDefaultTableProperties',
    'testDefaultTablePropertiesCreateTransaction',
    'testDefaultTablePropertiesReplaceTransaction',
    'testOverrideTableProperties',
    'testOverrideTablePropertiesCreateTransaction',
    'testOverrideTablePropertiesReplaceTransaction',
  ],
  'the same error has another text or type': [
    'createViewErrorCases',
    'testConcurrentCreateTransaction',
    'testCreateOrReplaceTransactionConcurrentCreate',
  ],
  'metadata that was read a moment ago is known without its file': ['testLoadTableWithMissingMetadataFile'],
};

export async function run({ cacheDir, log }: SuiteContext): Promise<void> {
  const paths: string[] = [];
  for (const jar of jars) paths.push(await mavenJar(cacheDir, jar, log));
  const folder = await mkdtemp(join(tmpdir(), 'signaldb-iceberg-kit-'));
  const server = await serveCatalog(folder);
  try {
    const output = await runJava(paths.join(delimiter), source, [server.uri, server.store.uri('x').slice(0, -2)]);
    const tests = output.split('\n').map((line) => line.split(' '));
    const passed = tests.filter(([result]) => result === 'passed');
    const failed = tests.filter(([result]) => result === 'failed');
    const expected = Object.values(differences).flat();
    const surprises = failed.filter(([, test]) => !expected.includes(test!));
    assert.deepEqual(
      surprises.map((words) => words.join(' ')),
      [],
    );
    assert.deepEqual(failed.map(([, test]) => test!).sort(), [...expected].sort(), 'a difference is none any more');
    assert.ok(passed.length > 100, `only ${passed.length} tests passed`);
    log(`${passed.length} tests passed, and ${failed.length} differ as expected`);
  } finally {
    await server.close();
    await rm(folder, { recursive: true, force: true });
  }
}
