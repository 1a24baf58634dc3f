import { expect, it } from '@jest/globals';
import { versionConflict } from './service-version.ts';

const controlPlane = (version: string) => ({ name: 'control plane', version });

it.each([
  ['1.4.2', '1.4.0'],
  ['1.4.2', '1.5.9'],
  ['1.4.2', '1.3.0'],
  ['1.4.2', 'nightly'],
])('a service of version %s works with a control plane of version %s', (joining, other) => {
  expect(versionConflict(joining, controlPlane(other))).toBeUndefined();
});

it.each([
  ['1.4.2', '1.6.0'],
  ['1.4.2', '1.2.9'],
  ['1.4.2', '2.4.2'],
  ['0.10.0', '0.1.0'],
])('a service of version %s is rejected by a control plane of version %s', (joining, other) => {
  expect(versionConflict(joining, controlPlane(other))).toContain(
    `SignalDB ${joining} can't join a cluster whose control plane is SignalDB ${other}`,
  );
});
