import { useEffect, useState } from 'preact/hooks';
import { session, tenant } from '../client/http.ts';
import { Select } from './controls.tsx';

const [queriesMax, charsMax] = [20, 10_000];

function storedQueries(key: string): string[] {
  try {
    return JSON.parse(localStorage.getItem(key) ?? '[]').map(String);
  } catch {
    return [];
  }
}

/** A menu of the queries of one kind that this account has run in this tenant and browser. `succeeded` is added to them. */
export function RecentQueries(props: { kind: string; succeeded: string | undefined; onChoose(query: string): void }) {
  const { kind, succeeded } = props;
  const key = `signaldb.recent.${JSON.stringify([session?.account?.name, tenant(), kind])}`;
  const [queries, setQueries] = useState<readonly string[]>([]);
  useEffect(() => {
    const added = succeeded && succeeded.length <= charsMax ? [succeeded] : [];
    const all = [...new Set([...added, ...storedQueries(key)])].slice(0, queriesMax);
    localStorage.setItem(key, JSON.stringify(all));
    setQueries(all);
  }, [key, succeeded]);
  if (queries.length === 0) return null;
  const options = queries.map((query) => [query, query.replace(/\s+/g, ' ').slice(0, 120)] as const);
  return (
    <span class="menu">
      <Select label="Recent queries" value="" options={[['', 'Recent'], ...options]} onChange={props.onChoose} />
    </span>
  );
}
