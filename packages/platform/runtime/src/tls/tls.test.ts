import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadTlsMaterial } from './tls.ts';

const file = (name: string) => join(import.meta.dirname, '../testdata', name);

describe('loadTlsMaterial', () => {
  it('is off where nothing is set', () => {
    expect(loadTlsMaterial({})).toBeUndefined();
  });

  it('reads certificate and key', () => {
    expect(loadTlsMaterial({ certFile: file('server.crt'), keyFile: file('server.key') })).toEqual({
      cert: readFileSync(file('server.crt')),
      key: readFileSync(file('server.key')),
      requestCert: false,
    });
  });

  it('asks clients for a certificate where their signers are given', () => {
    const clientCaFile = file('server.crt');
    const material = loadTlsMaterial({ certFile: file('server.crt'), keyFile: file('server.key'), clientCaFile });
    expect(material).toMatchObject({ ca: readFileSync(clientCaFile), requestCert: true });
  });

  it('trusts the signers of other services’ certificates', () => {
    const caFile = file('server.crt');
    const material = loadTlsMaterial({ certFile: file('server.crt'), keyFile: file('server.key'), caFile });
    expect(material).toMatchObject({ trusted: readFileSync(caFile), requestCert: false });
  });

  it.each([
    ['a certificate without key', { certFile: file('server.crt') }, /needs both/],
    ['a key without certificate', { keyFile: file('server.key') }, /needs both/],
    ['signers of others alone', { caFile: file('server.crt') }, /needs both/],
    ['client signers alone', { clientCaFile: file('server.crt') }, /needs both/],
    [
      'a missing file',
      { certFile: '/nowhere.crt', keyFile: file('server.key') },
      /\/nowhere\.crt can't be read \(ENOENT\)/,
    ],
    [
      'another certificate’s key',
      { certFile: file('server.crt'), keyFile: file('other.key') },
      /can't be used together/,
    ],
    ['what is no certificate', { certFile: file('server.key'), keyFile: file('server.key') }, /can't be used together/],
  ])('rejects %s', (_what, files, message) => {
    expect(() => loadTlsMaterial(files)).toThrow(
      expect.objectContaining({ code: 'TLS_INVALID', message: expect.stringMatching(message) }),
    );
  });
  it.each(['clientCaFile', 'caFile'])('rejects a half-written bundle of authorities: %s', (setting) => {
    const folder = mkdtempSync(join(tmpdir(), 'tls-'));
    try {
      const authority = readFileSync(file('server.crt'), 'utf8').trim();
      const bundle = join(folder, 'bundle.crt');
      const load = () =>
        loadTlsMaterial({ certFile: file('server.crt'), keyFile: file('server.key'), [setting]: bundle });
      writeFileSync(bundle, `${authority}\n${authority}\n`);
      expect(load).not.toThrow();
      for (const end of [authority.length - 1, authority.length >> 1]) {
        writeFileSync(bundle, `${authority}\n${authority.slice(0, end)}`);
        expect(load).toThrow('bundle.crt ends in the middle of a certificate');
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
