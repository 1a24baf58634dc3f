import { deepStrictEqual } from 'node:assert/strict';
import type { PrometheusClient } from '../../system/prometheus-client.ts';

const subqueryIndentation = /^ +(?=[^ )].*\[[^\]]*:[^\]]*\]( @ [^ )]+| @ \w+\(\))?( offset -?\w+)?,?$)/gm;

/**
 * Compares the answers of `format_query`. Prometheus forgets to indent a subquery that fits on one line. It also counts
 * bytes instead of characters, so line breaks are only equal for queries in ASCII.
 */
export async function compareLayouts(ours: PrometheusClient, theirs: PrometheusClient, text: string): Promise<void> {
  for (const [query, ignored] of [
    [text.replaceAll('ü', 'u'), subqueryIndentation],
    [text, /\s/g],
  ] as const) {
    const layoutOf = async (client: PrometheusClient) => {
      const answer = await client.ask('format_query', { query }, 'GET');
      return { query, ...answer, data: answer.data?.replace(ignored, '') };
    };
    deepStrictEqual(await layoutOf(ours), await layoutOf(theirs));
  }
}
