import { labelOfField } from '@signaldb/logql/search';
import { fieldOf } from '../../client/log-fields.ts';
import type { LogLine } from '../../client/loki.ts';
import { formatTime, msOfNs } from '../../model/format.ts';
import { isObject, messageKey, outcomeLabels, splitAtWords, withOutcome } from '../../model/log-text.ts';
import { hasAllWords } from '../../model/queries.ts';
import { Icon } from '../../ui/icon.tsx';
import { Level } from '../../ui/log-level.tsx';
import { ServiceName } from '../../ui/panel.tsx';
import { levelColumn, timeColumn } from './columns.ts';

const shownCharsMax = 2000;
/** Members of JSON that other parts of a row show. */
const shownElsewhere = /^@?(t|ts|time|timestamp|asctime|level|levelname|severity|(trace|span)[_.]?id)$/i;

/**
 * Loki's API has a record's attributes among those of its resource and scope. These prefixes are of the latter, or of
 * details that would fill a row.
 */
const notOfRecord =
  /^(_|(service|host|process|telemetry|os|k8s|container|cloud|faas|deployment|scope|code|thread|log|severity|observed|detected|dropped)_|otel[A-Z_]|(flags|logtag|pid|hostname)$)|stack(_?trace)?$/;

const keyOfMessage = ({ text, members }: LogLine) => (isObject(text) ? messageKey(members) : undefined);

/** The message of a JSON line, or else the whole line. */
export const bodyOf = (line: LogLine): string => line.members[keyOfMessage(line) ?? '']?.trimEnd() ?? line.text;

/** The same with the line's event and exception. */
export const messageOf = (line: LogLine): string => withOutcome(bodyOf(line), line.fields);

const Marked = ({ text, words }: { text: string; words: readonly string[] }) => (
  <>{splitAtWords(text, words).map((part, i) => (i % 2 ? <mark key={i}>{part}</mark> : part))}</>
);

/** After the message come the labels by which the search has found it, its own attributes, and the other members of its JSON. */
export function extrasOf(line: LogLine, columns: readonly string[], words: readonly string[]): string {
  const { members, fields } = line;
  const key = keyOfMessage(line);
  const shown = [messageOf(line), line.level, ...columns.map((name) => fieldOf(line, name))].join(' ');
  const unseen = words.filter((word) => !hasAllWords(shown, word));
  const isFound = (value: string) => unseen.some((word) => hasAllWords(value, word));
  const taken = new Set(
    [...columns, ...outcomeLabels, ...[line.stream, members].flatMap(Object.keys)].map(labelOfField),
  );
  const isOwn = (name: string) => !(taken.has(name) || notOfRecord.test(name) || shownElsewhere.test(name));
  const pairs = [
    ...Object.entries(fields).filter(([name, value]) => name !== 'observed_timestamp' && isFound(value)),
    ...Object.entries(fields).filter(([name, value]) => !isFound(value) && isOwn(name)),
    ...Object.entries(key ? members : {}).filter(
      ([name, value]) => name !== key && !columns.includes(name) && (isFound(value) || !shownElsewhere.test(name)),
    ),
  ];
  return pairs.map(([name, value]) => ` ${name}=${value.slice(0, 300)}`).join('');
}

export function LogRow(props: {
  line: LogLine;
  columns: readonly string[];
  words: readonly string[];
  hasDate: boolean;
  wraps: boolean;
}) {
  const { line, columns, words } = props;
  const cell = (name: string) => {
    if (name === timeColumn)
      return (
        <time key={name} class="muted">
          {formatTime(msOfNs(line.timeNs)).slice(props.hasDate ? 5 : 11)}
        </time>
      );
    if (name === levelColumn) return <Level key={name} name={line.level} />;
    const value = fieldOf(line, name).slice(0, 300);
    if (name === 'service_name') return <ServiceName key={name} name={value} />;
    return (
      <span key={name} class="cell" title={`${name}: ${value}`}>
        <Marked text={value} words={words} />
      </span>
    );
  };
  return (
    <div class={`log-row ${props.wraps ? 'wraps' : ''}`}>
      {columns.map(cell)}
      <span class="message">
        <Marked text={messageOf(line).slice(0, shownCharsMax)} words={words} />
        <span class="muted">
          <Marked text={extrasOf(line, columns, words).slice(0, shownCharsMax)} words={words} />
        </span>
      </span>
      {line.traceId && <Icon name="traces" />}
    </div>
  );
}
