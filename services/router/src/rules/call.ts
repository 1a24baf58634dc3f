import type { ControlPlane, JoinedService } from '@signaldb/cluster';
import type { GrpcError } from '@signaldb/grpc';
import { describeStatement, type RuleGroupRecord } from '@signaldb/protocol';
import { type GroupDefinition, readRuleGroup } from '@signaldb/rules';
import { decodeText, InputError } from '@signaldb/runtime';
import { YamlFileError } from '@signaldb/runtime/typed-yaml';
import type { FastifyRequest } from 'fastify';
import { reject } from '../http/params.ts';
import { singleTenant } from '../http/request.ts';
import { type QuerierSource, runAction } from '../querier-pool.ts';

export interface RulesApiOptions {
  readonly controlPlane: Pick<ControlPlane, 'rules'>;
  readonly cluster: Pick<JoinedService, 'membership' | 'clients'>;
  readonly source: QuerierSource;
}

export const namesIn = (request: FastifyRequest) => request.params as { namespace?: string; group?: string };

const compare = (a: string, b: string) => (a < b ? -1 : Number(a > b));

/** The tenant's groups, sorted by namespace and name. */
export async function groupsOf(request: FastifyRequest, { controlPlane }: RulesApiOptions): Promise<RuleGroupRecord[]> {
  const groups = await controlPlane.rules.list(singleTenant(request));
  return groups.toSorted(
    (a, b) => compare(a.namespace, b.namespace) || compare(a.name, b.name) || compare(a.source, b.source),
  );
}

/** Reads the YAML in the body. @throws GrpcError INVALID_ARGUMENT, with a line for each problem */
export function readBody<T>(request: FastifyRequest, read: (text: string) => T): T {
  try {
    return read(decodeText((request.body as Buffer | undefined) ?? Buffer.alloc(0)));
  } catch (error) {
    if (error instanceof InputError) reject(`line ${error.line}: ${error.message}`);
    if (error instanceof YamlFileError) reject(error.message);
    throw error;
  }
}

export const groupInBody = (request: FastifyRequest, options?: Parameters<typeof readRuleGroup>[1]): GroupDefinition =>
  readBody(request, (text) => readRuleGroup(text, options)) ?? reject('the body is empty; send a rule group as YAML');

const sqlCheckMsMax = 10_000;
const neverRuns = /syntax error|parser error|only queries|one statement at a time/i;

/** Rejects SQL that can never run. A missing table may still be created, and a querier may be unavailable. */
export async function checkSql(definitions: readonly GroupDefinition[], tenant: string, { source }: RulesApiOptions) {
  const signal = AbortSignal.timeout(sqlCheckMsMax);
  for (const { written, languages } of definitions) {
    for (const { expr: sql, alert, record } of written.rules.filter((_, i) => languages[i] === 'sql')) {
      const problem = await runAction(source, describeStatement, { tenant, sql }, { signal }).then(
        ([found]) => (found?.schema ? undefined : 'it must be a query that changes nothing'),
        ({ details = '' }: GrpcError) => (neverRuns.test(details) ? details : undefined),
      );
      if (problem) reject(`invalid SQL in the rule ${JSON.stringify(alert ?? record)}: ${problem}`);
    }
  }
}
