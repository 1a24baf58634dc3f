// Keys for others that expire and reach only some objects, from the AWS Security Token Service (STS) or one like it.

import { createHash } from 'node:crypto';
import { Cache } from '@signaldb/runtime/cache';
import { signAws } from './aws-signature.ts';
import { ObjectStoreError } from './object-store.ts';
import type { TemporaryKeys } from './request-signer.ts';
import { withRetries } from './retry.ts';
import type { S3Credentials } from './s3-credentials.ts';
import { tokenServiceFailure } from './s3-errors.ts';

export interface KeyIssuerOptions {
  readonly endpoint: URL;
  readonly region: string;
  /** The role whose rights the keys have, as far as their policy allows. */
  readonly role: string;
  readonly bucket: string;
  readonly credentials: () => Promise<S3Credentials>;
  /** Milliseconds since 1970. */
  readonly now?: () => number;
}

const lifetimeSeconds = 3600;
/** Keys are given out again until they have less time left. */
const leftMsMin = (lifetimeSeconds * 1000) / 2;
const keptMax = 256;
/** A client of the catalog waits meanwhile, and tries again by itself if all attempts fail. */
const retryPolicy = { attemptsMax: 3, throttledAttemptsMax: 4, callMsMax: 10_000, pauseMs: 50 };

/** The address of the token service for an S3 service. AWS has one in each region, and others issue keys themselves. */
export function tokenServiceOf(s3: URL, region: string): string {
  const domain = /\.(amazonaws\.(?:com|com\.cn|eu))$/.exec(s3.hostname)?.[1];
  return domain === undefined ? s3.origin : `https://sts.${region}.${domain}`;
}

/** Returns keys for the objects of the bucket whose names begin with a prefix. Throws ObjectStoreError. */
type IssueKeys = (prefix: string, rights: { readonly write: boolean }) => Promise<TemporaryKeys>;

export function createKeyIssuer({ bucket, now = Date.now, ...service }: KeyIssuerOptions): IssueKeys {
  const kept = new Cache<TemporaryKeys>({ name: 'temporary-keys', entriesMax: keptMax });
  const bucketArn = `arn:${partitionOf(service.role)}:s3:::${bucket}`;
  return async (prefix, { write }) => {
    const ofObjects = objectStatements(bucketArn, prefix, write);
    const kms = service.role.startsWith('arn:aws') ? [kmsStatement(service.region, write)] : [];
    const policy = policyOf([...ofObjects, ...kms]);
    const known = kept.get(policy);
    if (known && known.expiresAtMs - now() > leftMsMin) return known;
    const assume = (sessionPolicy: string) =>
      withRetries(retryPolicy, undefined, `get keys from ${service.endpoint.origin}`, (signal) =>
        assumeRole(service, sessionPolicy, now(), signal),
      );
    const keys = await assume(policy).catch((error) => {
      // MinIO takes any role, also one that looks like AWS's, but refuses a policy with actions of KMS.
      if (!(error instanceof InvalidRequest && kms.length > 0)) throw error;
      return assume(policyOf(ofObjects));
    });
    kept.set(policy, keys);
    return keys;
  };
}

/**
 * The partition of AWS to which a role belongs: China (`aws-cn`) and GovCloud (`aws-us-gov`) have their own. Other services
 * take any text as the role, and `aws` in names of resources.
 */
const partitionOf = (role: string): string => /^arn:(aws-[a-z-]+):/.exec(role)?.[1] ?? 'aws';

/** https://docs.aws.amazon.com/IAM/latest/UserGuide/access_policies.html#policies_session */
const policyOf = (statements: readonly object[]) => JSON.stringify({ Version: '2012-10-17', Statement: statements });

function objectStatements(bucketArn: string, prefix: string, write: boolean): object[] {
  const changes = ['s3:PutObject', 's3:DeleteObject', 's3:AbortMultipartUpload'];
  return [
    {
      Effect: 'Allow',
      Action: ['s3:GetObject', ...(write ? changes : [])],
      Resource: `${bucketArn}/${prefix}*`,
    },
    {
      Effect: 'Allow',
      Action: 's3:ListBucket',
      Resource: bucketArn,
      Condition: { StringLike: { 's3:prefix': `${prefix}*` } },
    },
  ];
}

/**
 * In a bucket that is encrypted with SSE-KMS, S3 uses the bucket's key on behalf of the caller. The role's own policy
 * still decides which keys these are, and the condition keeps a client from calling KMS itself.
 * https://docs.aws.amazon.com/AmazonS3/latest/userguide/UsingKMSEncryption.html
 */
function kmsStatement(region: string, write: boolean): object {
  return {
    Effect: 'Allow',
    Action: ['kms:Decrypt', ...(write ? ['kms:GenerateDataKey'] : [])],
    Resource: '*',
    Condition: { StringLike: { 'kms:ViaService': `s3.${region}.*` } },
  };
}

/** The token service refused the form of a request, which includes its policy. */
class InvalidRequest extends ObjectStoreError {}

/** https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html */
async function assumeRole(
  { endpoint, region, role, credentials }: Omit<KeyIssuerOptions, 'bucket' | 'now'>,
  policy: string,
  nowMs: number,
  signal: AbortSignal,
): Promise<TemporaryKeys> {
  const body = new URLSearchParams({
    Action: 'AssumeRole',
    Version: '2011-06-15',
    RoleArn: role,
    RoleSessionName: 'signaldb-catalog',
    DurationSeconds: String(lifetimeSeconds),
    Policy: policy,
  }).toString();
  const given = {
    'content-type': 'application/x-www-form-urlencoded',
    'x-amz-content-sha256': createHash('sha256').update(body).digest('hex'),
  };
  const request = { method: 'POST', url: endpoint, headers: given };
  const headers = signAws(request, await credentials(), { region, nowMs, service: 'sts' });
  let response: Response;
  let text: string;
  try {
    response = await fetch(endpoint, { method: 'POST', headers, body, signal });
    text = await response.text();
  } catch (error) {
    throw new ObjectStoreError('UNAVAILABLE', `no response from the token service at ${endpoint.origin}`, error);
  }
  const textOf = (name: string) => new RegExp(`<${name}>([^<]+)</${name}>`).exec(text)?.[1];
  const [accessKey, secretKey, sessionToken] = ['AccessKeyId', 'SecretAccessKey', 'SessionToken'].map(textOf);
  if (accessKey && secretKey && sessionToken)
    return { accessKey, secretKey, sessionToken, expiresAtMs: Date.parse(textOf('Expiration') ?? '') || nowMs };
  const reason =
    [textOf('Code'), textOf('Message')].filter(Boolean).join(': ') ||
    `a response without keys (HTTP ${response.status})`;
  const code = tokenServiceFailure(textOf('Code'), response.status);
  const Failure = code === 'ACCESS_DENIED' && response.status === 400 ? InvalidRequest : ObjectStoreError;
  throw new Failure(
    code,
    `the token service at ${endpoint.origin} gives no keys for the role ${role} (store.clientRole): ${reason}`,
  );
}
