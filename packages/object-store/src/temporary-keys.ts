// Keys for others that expire and reach only some objects, from the AWS Security Token Service (STS) or one like it.

import { createHash } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { signAws } from './aws-signature.ts';
import { ObjectStoreError } from './object-store.ts';
import type { TemporaryKeys } from './request-signer.ts';
import type { S3Credentials } from './s3-credentials.ts';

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
const answerMsMax = 10_000;

/** The address of the token service for an S3 service. AWS has one in each region, and others issue keys themselves. */
export function tokenServiceOf(s3: URL, region: string): string {
  const domain = /\.(amazonaws\.com(?:\.cn)?)$/.exec(s3.hostname)?.[1];
  return domain === undefined ? s3.origin : `https://sts.${region}.${domain}`;
}

/** Returns keys for the objects of the bucket whose names begin with a prefix. Throws ObjectStoreError. */
type IssueKeys = (prefix: string, rights: { readonly write: boolean }) => Promise<TemporaryKeys>;

export function createKeyIssuer({ bucket, now = Date.now, ...service }: KeyIssuerOptions): IssueKeys {
  const kept = new LRUCache<string, TemporaryKeys>({ max: keptMax });
  const bucketArn = `arn:${partitionOf(service.role)}:s3:::${bucket}`;
  return async (prefix, { write }) => {
    const policy = JSON.stringify(policyFor(bucketArn, prefix, write));
    const known = kept.get(policy);
    if (known && known.expiresAtMs - now() > leftMsMin) return known;
    const keys = await assumeRole(service, policy, now());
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
function policyFor(bucketArn: string, prefix: string, write: boolean): object {
  const changes = ['s3:PutObject', 's3:DeleteObject', 's3:AbortMultipartUpload'];
  return {
    Version: '2012-10-17',
    Statement: [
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
    ],
  };
}

/** https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html */
async function assumeRole(
  { endpoint, region, role, credentials }: Omit<KeyIssuerOptions, 'bucket' | 'now'>,
  policy: string,
  nowMs: number,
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
  let text: string;
  try {
    const signal = AbortSignal.timeout(answerMsMax);
    text = await (await fetch(endpoint, { method: 'POST', headers, body, signal })).text();
  } catch (error) {
    throw new ObjectStoreError('UNAVAILABLE', `no answer from the token service at ${endpoint.origin}`, error);
  }
  const textOf = (name: string) => new RegExp(`<${name}>([^<]+)</${name}>`).exec(text)?.[1];
  const [accessKey, secretKey, sessionToken] = ['AccessKeyId', 'SecretAccessKey', 'SessionToken'].map(textOf);
  if (accessKey && secretKey && sessionToken)
    return { accessKey, secretKey, sessionToken, expiresAtMs: Date.parse(textOf('Expiration') ?? '') || nowMs };
  const reason = [textOf('Code'), textOf('Message')].filter(Boolean).join(': ') || 'an answer without keys';
  throw new ObjectStoreError(
    'ACCESS_DENIED',
    `the token service at ${endpoint.origin} gives no keys for the role ${role} (store.clientRole): ${reason}`,
  );
}
