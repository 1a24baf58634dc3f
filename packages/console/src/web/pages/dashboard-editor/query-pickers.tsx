// Forms that write a panel's query, with the choices of the pages Metrics and Logs.
import { useLayoutEffect, useState } from 'preact/hooks';
import { logLabelValues } from '../../client/loki.ts';
import { metricLabelValues, metricMetadata } from '../../client/prometheus.ts';
import { useLoad } from '../../client/use-load.ts';
import { logQuery } from '../../model/log-search.ts';
import { metricQuery } from '../../model/metric-query.ts';
import { hasAllWords, quote } from '../../model/queries.ts';
import { Select, TextInput } from '../../ui/controls.tsx';
import { LogSearchInput } from '../../ui/log-search-input.tsx';
import { type LabelChoice, LabelChoices } from '../metrics/label-choices.tsx';

interface PickerProps {
  /** The names of the dashboard's variables, each with its `$`. */
  readonly variables: readonly string[];
  onPick(query: string): void;
}

const namesMax = 500;
const noMetric: LabelChoice = { name: '', type: undefined, by: '', aggregation: 'avg', filters: [] };

/** Chooses a metric, its grouping and its filters. */
export function MetricPicker({ variables, onPick }: PickerProps) {
  const [words, setWords] = useState('');
  const [chosen, setChosen] = useState(noMetric);
  const { name } = chosen;
  const names = useLoad((signal) => metricLabelValues('__name__', '', signal), [], { isTimeless: true });
  const about = useLoad(async (signal) => (name ? metricMetadata(name, signal) : undefined), [name], {
    isTimeless: true,
  });
  const choice = { ...chosen, type: about.data?.type };
  const query = name && !about.isLoading ? metricQuery({ ...choice, intervalSeconds: 0, stepSeconds: 0 }) : '';
  useLayoutEffect(() => void (query && onPick(query.replace('[120s]', () => '[$__rate_interval]'))), [query]);
  const found = names.data?.filter((one) => hasAllWords(one, words.replace(/[.-]/g, ' '))) ?? [];
  const title = found.length > namesMax ? `The first ${namesMax} metrics` : `Choose a metric (${found.length})`;
  return (
    <div class="side-by-side">
      <TextInput label="Find a metric" value={words} onInput={setWords} />
      <Select
        label="Metric"
        value={name}
        options={[['', names.error ?? title], ...found.slice(0, namesMax)]}
        onChange={(to) => setChosen({ ...noMetric, name: to })}
      />
      {name && <LabelChoices key={name} {...{ choice, variables }} onChange={setChosen} />}
    </div>
  );
}

/** Chooses a service and a search. Unless the panel shows lines, the query counts them. */
export function LogPicker({ variables, showsLines, onPick }: PickerProps & { showsLines: boolean }) {
  const [choice, setChoice] = useState<{ service?: string; search?: string }>();
  const [typed, setTyped] = useState('');
  const { service = '', search = '' } = choice ?? {};
  const services = useLoad((signal) => logLabelValues('service_name', signal), [], { isTimeless: true }).data ?? [];
  const lines = logQuery(
    service && `{service_name${variables.includes(service) ? '=~' : '='}${quote(service)}}`,
    search,
    [],
  );
  const query = choice && (showsLines ? lines : `sum by (detected_level) (count_over_time(${lines} [$__auto]))`);
  useLayoutEffect(() => void (query && onPick(query)), [query]);
  return (
    <div class="side-by-side">
      <div onChange={() => setChoice({ service, search: typed })}>
        <LogSearchInput value={typed} onInput={setTyped} />
      </div>
      <Select
        label="Service"
        value={service}
        options={[['', 'All services'], ...variables, ...services]}
        onChange={(to) => setChoice({ search, service: to })}
      />
    </div>
  );
}
