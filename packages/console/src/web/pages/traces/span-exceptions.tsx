import { fingerprintOf } from '../../analysis/exceptions/fingerprint.ts';
import { groupKeyOf } from '../../analysis/exceptions/groups.ts';
import { labelsOf } from '../../analysis/source.ts';
import { linkTo, view } from '../../client/view.ts';
import { msOfNs } from '../../model/format.ts';
import type { SpanRow } from '../../model/traces/span-tree.ts';
import { frameText } from '../../model/traces/stack-trace.ts';

const marginMs = 900_000;

export const exceptionsOf = ({ span, service }: SpanRow) =>
  (span.events ?? [])
    .filter(({ name }) => name === 'exception')
    .map(({ attributes }) => {
      const labels = labelsOf(attributes);
      const read = (name: string) => labels[`exception.${name}`] ?? '';
      return { service, type: read('type'), message: read('message'), stack: read('stacktrace') };
    });

/** The exceptions of a span, each with a link to its group. */
export function SpanExceptions({ row }: { row: SpanRow }) {
  const timeMs = Math.round(msOfNs(row.startNs));
  const isInRange = timeMs >= view.range.fromMs && timeMs <= view.range.toMs;
  const range = isInRange ? {} : { from: Math.max(0, timeMs - marginMs), to: timeMs + marginMs };
  return (
    <>
      {exceptionsOf(row).map((exception, i) => {
        const { service, type, message } = exception;
        const { frame } = fingerprintOf(exception);
        return (
          <a
            key={i}
            class="card thrown"
            href={linkTo('exceptions', { service, group: groupKeyOf(exception), ...range })}
          >
            <strong class="bad-text">{type || 'Exception'}</strong> {frame && `in ${frameText(frame)}`}
            <span class="wrapped mono">{message.slice(0, 600)}</span>
          </a>
        );
      })}
    </>
  );
}
