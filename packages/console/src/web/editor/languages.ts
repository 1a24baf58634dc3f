// Each grammar is loaded when an editor needs it.
import { type CompletionSource, completeFromList } from '@codemirror/autocomplete';
import { LRLanguage } from '@codemirror/language';
import type { Extension } from '@codemirror/state';
import { styleTags, tags } from '@lezer/highlight';
import type { LRParser } from '@lezer/lr';
import type { Table } from '../client/sql.ts';
import { sqlName } from '../model/queries.ts';
import { suggesters } from './completions.ts';

export type Language = keyof typeof suggesters | 'promql' | 'sql';

const grammars: Record<keyof typeof suggesters, () => Promise<{ parser: LRParser }>> = {
  traceql: () => import('@grafana/lezer-traceql'),
  logql: () => import('@grafana/lezer-logql'),
};

/** For the nodes of the grammars of TraceQL and LogQL. */
const styles = styleTags({
  String: tags.string,
  'Number Integer Float Duration Bytes Static': tags.number,
  'LineComment BlockComment': tags.comment,
  'AttributeField/... IntrinsicField/... Matcher/Identifier': tags.labelName,
  'RangeOp/... VectorOp/... AggregateExpression MetricsOperationBasicType/... By Without Json Logfmt Unwrap':
    tags.keyword,
});

export async function languageSupport(name: Language, tables: readonly Table[]): Promise<Extension> {
  if (name === 'promql') return (await import('./promql.ts')).promqlSupport();
  if (name === 'sql') {
    const { sql, PostgreSQL } = await import('@codemirror/lang-sql');
    const schema = Object.fromEntries(tables.map(({ name, columns }) => [name, columns.map((column) => column.name)]));
    // The grammar suggests columns only after their table's name.
    const columns = [...new Set(Object.values(schema).flat())].map((label) => ({
      label,
      apply: /^[a-z_]\w*$/.test(label) ? label : sqlName(label),
    }));
    return [
      sql({ dialect: PostgreSQL, schema, upperCaseKeywords: true }),
      PostgreSQL.language.data.of({ autocomplete: completeFromList(columns) }),
    ];
  }
  const autocomplete: CompletionSource = async ({ state, pos, explicit }) => {
    const before = state.sliceDoc(0, pos);
    if (!explicit && !/[\w."]$/.test(before)) return null;
    const { typed, options } = await suggesters[name](before).catch(() => ({ typed: '', options: [] }));
    const isAfterString = typed === '' && !explicit && !/[=~]\s*"$/.test(before);
    return isAfterString
      ? null
      : { from: pos - typed.length, options: options.map((label) => ({ label })), validFor: /^[\w.:-]*$/ };
  };
  const { parser } = await grammars[name]();
  return LRLanguage.define({
    parser: parser.configure({ props: [styles] }),
    languageData: { autocomplete },
  });
}
