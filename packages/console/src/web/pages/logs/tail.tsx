import { useMemo, useState } from 'preact/hooks';
import { fieldsIn } from '../../client/log-fields.ts';
import { param, select } from '../../client/view.ts';
import { formatCount } from '../../model/format.ts';
import { Button } from '../../ui/controls.tsx';
import { Empty, Notice } from '../../ui/states.tsx';
import { Lines } from './lines.tsx';
import { useTail } from './use-tail.ts';

/** The names of fields come from this many lines. */
const sampledLines = 200;

/** The live lines of a query. The list stands still while it is scrolled down, or a line is open. */
export function Tail({ query }: { query: string }) {
  const [attempt, setAttempt] = useState(0);
  const [scrolledList, setScrolledList] = useState<Element>();
  const tail = useTail(query, attempt);
  const isHeld = tail.count > 0 && (param('line') !== '' || scrolledList?.isConnected === true);
  const { lines, count } = useMemo(() => tail, [isHeld || tail]);
  const fields = useMemo(() => fieldsIn(lines.slice(0, sampledLines)), [lines]);
  const onScroll = (event: Event) => {
    const list = event.target as Element;
    // The list has to learn its position before it gets other lines.
    if (list.role === 'listbox') requestAnimationFrame(() => setScrolledList(list.scrollTop > 0 ? list : undefined));
  };
  const resume = () => {
    scrolledList?.scrollTo(0, 0);
    select({ line: '' });
  };
  return (
    <div class="contents" onScrollCapture={onScroll}>
      {lines.length > 0 ? (
        <Lines
          {...{ query, lines, fields }}
          extent="tail"
          note={isHeld ? 'held while you read' : 'live, newest first'}
          actions={
            tail.count > count && (
              <Button kind="primary" onClick={resume}>
                {formatCount(tail.count - count, 'new line')}
              </Button>
            )
          }
        />
      ) : (
        <Empty icon="logs" title="Waiting for log lines" />
      )}
      <div class="tail-state">
        {tail.hasEnded ? (
          <Notice tone="bad">
            The live tail has ended: {tail.problem}.{' '}
            <Button onClick={() => setAttempt(attempt + 1)}>Connect again</Button>
          </Notice>
        ) : (
          tail.problem && <Notice>Connecting again: {tail.problem}.</Notice>
        )}
      </div>
    </div>
  );
}
