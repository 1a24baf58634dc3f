import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { openStore } from './open-store.ts';

/** Credentials that the services of AWS below have given out. */
let given: number;
let lifetimeMs: number;
/** Who signed the requests to S3: access key and session token. */
let signers: string[];
/** Access keys that S3 refuses as expired. */
let expired: Set<string>;
let refusesRole: boolean;
/** What the token service or the container's agent answers instead of credentials: HTTP status and error code. */
let failure: [number, string] | undefined;
let server: http.Server;
let origin: string;
let dir: string;
const environment = { ...process.env };

beforeEach(async () => {
  [given, lifetimeMs, signers, expired, refusesRole] = [0, 3_600_000, [], new Set(), false];
  failure = undefined;
  dir = mkdtempSync(join(tmpdir(), 'aws-'));
  server = http.createServer(answer);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
  process.env.AWS_CONFIG_FILE = join(dir, 'config');
  process.env.AWS_SHARED_CREDENTIALS_FILE = join(dir, 'credentials');
});
afterEach(async () => {
  process.env = { ...environment };
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  rmSync(dir, { recursive: true });
});

const expiration = () => new Date(Date.now() + lifetimeMs).toISOString();

/** S3, the token service (STS), and the metadata services of containers and of machines, on one port. */
async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const body = await text(request);
  const { pathname } = new URL(request.url!, 'http://aws');
  if (pathname.startsWith('/bucket')) return s3(request, response);
  if (failure) {
    const error = `<ErrorResponse><Error><Code>${failure[1]}</Code><Message>why</Message></Error></ErrorResponse>`;
    return void response.writeHead(failure[0], { 'content-type': 'text/xml' }).end(error);
  }
  if (pathname === '/latest/api/token') return void response.end('imds-token');
  if (pathname === '/latest/meta-data/iam/security-credentials/') return void response.end('role-of-machine');
  const documents: Record<string, string | undefined> = {
    '/latest/meta-data/iam/security-credentials/role-of-machine': request.headers['x-aws-ec2-metadata-token'] as string,
    '/container': request.headers.authorization,
  };
  if (documents[pathname] === 'imds-token' || documents[pathname] === 'pod-token') {
    const [AccessKeyId, Token] = [`KEY${++given}`, `session-${given}`];
    const document = { Code: 'Success', AccessKeyId, SecretAccessKey: 'secret', Token, Expiration: expiration() };
    return void response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(document));
  }
  const form = new URLSearchParams(body);
  if (form.get('Action') !== 'AssumeRoleWithWebIdentity' || form.get('WebIdentityToken') !== 'jwt' || refusesRole) {
    const error = '<Error><Code>AccessDenied</Code><Message>Not authorized to assume the role</Message></Error>';
    return void response.writeHead(403, { 'content-type': 'text/xml' }).end(`<ErrorResponse>${error}</ErrorResponse>`);
  }
  const credentials = `<Credentials><AccessKeyId>KEY${++given}</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>session-${given}</SessionToken><Expiration>${expiration()}</Expiration></Credentials>`;
  const user = `<AssumedRoleUser><Arn>${form.get('RoleArn')}</Arn><AssumedRoleId>id:x</AssumedRoleId></AssumedRoleUser>`;
  response
    .writeHead(200, { 'content-type': 'text/xml' })
    .end(
      `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>${credentials}${user}</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`,
    );
}

function s3(request: IncomingMessage, response: ServerResponse): void {
  const key = /Credential=([^/]+)/.exec(request.headers.authorization ?? '')?.[1] ?? 'nobody';
  signers.push(`${key} ${request.headers['x-amz-security-token'] ?? '-'}`);
  if (!expired.has(key)) response.end('hello');
  else response.writeHead(400).end('<Error><Code>ExpiredToken</Code><Message>expired</Message></Error>');
}

/** Reads an object a few times with the credentials that are found. */
async function readWith(environment: Record<string, string>, times = 1, options = {}): Promise<void> {
  Object.assign(process.env, environment);
  const store = openStore('s3://bucket', { endpoint: origin, retry: { pauseMs: 1 }, ...options });
  try {
    for (let i = 0; i < times; i++) await store.get('key');
  } finally {
    await store.close();
  }
}

const sources: [string, () => Record<string, string>][] = [
  [
    'a web identity (IRSA)',
    () => {
      writeFileSync(join(dir, 'jwt'), 'jwt');
      return {
        AWS_WEB_IDENTITY_TOKEN_FILE: join(dir, 'jwt'),
        AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/signaldb',
        AWS_ENDPOINT_URL_STS: origin,
      };
    },
  ],
  [
    'the container (ECS, EKS Pod Identity)',
    () => {
      writeFileSync(join(dir, 'pod'), 'pod-token');
      return {
        AWS_CONTAINER_CREDENTIALS_FULL_URI: `${origin}/container`,
        AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: join(dir, 'pod'),
      };
    },
  ],
  ['the machine (EC2)', () => ({ AWS_EC2_METADATA_SERVICE_ENDPOINT: origin })],
];

describe.each(sources)('credentials from %s', (_name, environment) => {
  it('sign requests, and are asked for once', async () => {
    await readWith(environment(), 3);
    expect(signers).toEqual(Array(3).fill('KEY1 session-1'));
  });

  it('are renewed before they expire', async () => {
    lifetimeMs = 20_000;
    await readWith(environment(), 2);
    expect(signers).toEqual(['KEY1 session-1', 'KEY2 session-2']);
  });

  it('are renewed when S3 has rejected them', async () => {
    expired.add('KEY1');
    await readWith(environment(), 2);
    expect(signers).toEqual(['KEY1 session-1', 'KEY2 session-2', 'KEY2 session-2']);
  });
});

it('uses the variables that all AWS tools know', async () => {
  await readWith({ AWS_ACCESS_KEY_ID: 'KEY', AWS_SECRET_ACCESS_KEY: 'secret', AWS_SESSION_TOKEN: 'session' });
  expect(signers).toEqual(['KEY session']);
});

it('reads the shared credentials file again when S3 has rejected its keys', async () => {
  const keep = (key: string) =>
    writeFileSync(
      join(dir, 'credentials'),
      `[default]\naws_access_key_id = ${key}\naws_secret_access_key = secret\naws_session_token = ${key}\n`,
    );
  const store = openStore('s3://bucket', { endpoint: origin, retry: { pauseMs: 1 } });
  keep('OLD');
  await store.get('key');
  keep('NEW');
  expired.add('OLD');
  await store.get('key');
  expect(signers).toEqual(['OLD OLD', 'OLD OLD', 'NEW NEW']);
  await store.close();
});

it('prefers keys that are configured, with their session token', async () => {
  const configured = { accessKey: 'OWN', secretKey: 'secret', sessionToken: 'own' };
  await readWith({ AWS_ACCESS_KEY_ID: 'KEY', AWS_SECRET_ACCESS_KEY: 'secret' }, 1, configured);
  expect(signers).toEqual(['OWN own']);
});

it.each<[string, () => Record<string, string>, string, RegExp]>([
  ['there are none', () => ({ AWS_EC2_METADATA_DISABLED: 'true' }), 'ACCESS_DENIED', /store\.accessKey/],
  [
    'the role is rejected',
    () => {
      refusesRole = true;
      return sources[0]![1]();
    },
    'ACCESS_DENIED',
    /Not authorized to assume the role/,
  ],
])('says so if %s', async (_when, environment, code, message) => {
  await expect(readWith(environment())).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
  expect(signers).toEqual([]);
});

it.each<[string, number, [number, string], string]>([
  ['the token service throttles', 0, [400, 'Throttling'], 'UNAVAILABLE'],
  ['the token service cannot reach the identity provider', 0, [400, 'IDPCommunicationError'], 'UNAVAILABLE'],
  ['the container’s agent is unavailable', 1, [503, ''], 'UNAVAILABLE'],
  ['the container’s agent throttles', 1, [429, ''], 'UNAVAILABLE'],
  ['the container’s agent rejects', 1, [403, ''], 'ACCESS_DENIED'],
])('tells whether to try again if %s, and works once that is over', async (_when, source, answer, code) => {
  Object.assign(process.env, sources[source]![1](), { AWS_MAX_ATTEMPTS: '1' });
  const store = openStore('s3://bucket', { endpoint: origin, retry: { attemptsMax: 1 } });
  failure = answer;
  await expect(store.ready()).rejects.toMatchObject({ code });
  failure = undefined;
  await store.get('key');
  expect(signers).toEqual(['KEY1 session-1']);
  await store.close();
});
