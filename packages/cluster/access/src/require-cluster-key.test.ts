import { expect, it } from '@jest/globals';
import { requireClusterKey } from './require-cluster-key.ts';

const clusterKey = 'a secret of thirty-two characters or more';

it.each([{}, { clusterKey }, { file: 'auth.yaml', clusterKey }])('%j is enough', (auth) => {
  expect(() => requireClusterKey(auth)).not.toThrow();
});

it('an authentication file without the cluster’s key is rejected, with the remedy', () => {
  expect(() => requireClusterKey({ file: 'auth.yaml' })).toThrow(
    expect.objectContaining({
      code: 'CONFIG_INVALID',
      message: expect.stringMatching(/SIGNALDB_AUTH_CLUSTER_KEY.*openssl rand/),
    }),
  );
});
