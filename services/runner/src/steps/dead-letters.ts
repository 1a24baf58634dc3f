import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb/syntax';
import { loadTable } from '@signaldb/iceberg';
import { deadLettersType, type PipelineSpec, type SinkType } from '@signaldb/pipeline';
import { z } from 'zod';
import type { RunnerHost } from '../host.ts';
import { Queries } from '../tables/query.ts';
import { TableOutput } from '../tables/table-output.ts';
import { retention, userTable } from './output-config.ts';

const config = z.strictObject({ table: userTable.default('dead_letters'), retention });
type Config = z.output<typeof config>;

export const deadLetterTableOf = ({ steps }: PipelineSpec): string =>
  (steps.find(({ type }) => type === deadLettersType)?.config as Config | undefined)?.table ?? '';

export const deadLetterSink: SinkType<Config, RunnerHost> = {
  role: 'sink',
  name: deadLettersType,
  description: 'the rows that any step rejects, with the reason; they can be replayed',
  config,
  delivery: () => 'exactly once',
  async open({ id, config: { table, retention } }, context, host) {
    const output = new TableOutput({ table, key: () => [], time: 'failed_at', retention }, id, context, host);
    return {
      transaction: output,
      write: ({ rows }) => output.write(rows),
      async *readLetters({ after, through }) {
        if (!(await loadTable(host.catalog, context.tenant, table))) return;
        const own = `pipeline_id = ${quoteLiteral(context.pipelineId)} AND round > ${after} AND round <= ${through}`;
        yield* new Queries(host, context).rows({
          sql: `SELECT step, reason, event_type, payload FROM ${quoteIdentifier(table)} WHERE ${own}`,
        });
      },
    };
  },
};
