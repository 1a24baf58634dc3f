import { useMemo, useState } from 'preact/hooks';
import {
  areAllPatterns,
  baselineMs,
  hasColoredLines,
  type LogPattern,
  logPatterns,
  newPatterns,
  sampleForPatterns,
} from '../../client/log-patterns.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param, view } from '../../client/view.ts';
import { formatCount, formatMs } from '../../model/format.ts';
import { matcher, quote } from '../../model/queries.ts';
import { Sparkline } from '../../ui/chart.tsx';
import { filters } from '../../ui/controls.tsx';
import { ChoiceList } from '../../ui/lists.tsx';
import { Level, levelColors } from '../../ui/log-level.tsx';
import { Badge, Panel } from '../../ui/panel.tsx';
import { SampleNotice } from '../../ui/sample-notice.tsx';
import { Loaded, NothingFound, Notice, Progress } from '../../ui/states.tsx';
import { ShapeTabs } from './lines.tsx';

/** The patterns of the lines that a query finds: the new ones, and then the others, each by their count. */
export function Patterns({ query }: { query: string }) {
  const isWhole = param('whole') !== '';
  const found = useLoad(
    async (signal) => {
      const sample = isWhole ? undefined : await sampleForPatterns(query, signal);
      const period = sample ?? view.range;
      // The stage makes all later filters slow, so only coloured lines get it.
      const stages = (await hasColoredLines(query, period, signal)) ? ['decolorize'] : [];
      const plain = [query, ...stages].join('\n| ');
      return { sample, period, stages, plain, patterns: await logPatterns(plain, period, signal) };
    },
    [query, isWhole],
  );
  const fresh = useLoad(
    async (signal) => {
      if (!found.data) return undefined;
      const { plain, patterns, period } = found.data;
      const texts = patterns.map(({ pattern }) => pattern);
      return { patterns: await newPatterns(plain, texts, period, signal) };
    },
    [query, isWhole],
    { after: found },
  );
  const isNew = ({ pattern }: LogPattern) => fresh.data?.patterns?.has(pattern) ?? false;
  const sorted = useMemo(
    () => found.data?.patterns.toSorted((a, b) => Number(isNew(b)) - Number(isNew(a)) || b.count - a.count) ?? [],
    [found.data, fresh.data],
  );
  const [chosen, setChosen] = useState<LogPattern>();
  const showLines = ({ pattern, level }: LogPattern) => {
    const added = [...(found.data?.stages ?? []), `|> ${quote(pattern)}`, matcher('detected_level', level)];
    change({ shape: '', filter: [...new Set([...filters(), ...added])] });
  };
  const isComplete = areAllPatterns(sorted.length);
  const before = `the ${formatMs(baselineMs())} before`;
  const news = fresh.data?.patterns
    ? `${sorted.filter(isNew).length} ${isComplete && !found.data?.sample ? '' : 'of these '}not seen in ${before}`
    : `no lines in ${before} to compare with`;
  return (
    <Panel
      title="Patterns"
      note={found.data && [formatCount(sorted.length, 'pattern'), fresh.data ? news : []].flat().join(' · ')}
      class="fill"
      actions={<ShapeTabs />}
    >
      <SampleNotice what="the lines" periods={found.data?.sample ? [found.data.sample] : []} />
      {!isComplete && (
        <Notice>
          These lines have too many patterns to examine all, so a new one may be missing. Choose a service or a level.
        </Notice>
      )}
      {fresh.error && <Notice>It is unknown which patterns are new: {fresh.error}</Notice>}
      {fresh.isLoading && !found.isLoading && <Progress onCancel={fresh.cancel} />}
      <Loaded load={found}>
        {() =>
          sorted.length === 0 ? (
            <NothingFound what="patterns" />
          ) : (
            <ChoiceList
              label="Patterns"
              items={sorted}
              rowHeight={32}
              chosen={chosen}
              onChoose={(pattern, clicked) => (clicked ? showLines(pattern) : setChosen(pattern))}
              onKey={(key) => key === 'Enter' && chosen && showLines(chosen)}
            >
              {(row) => (
                <div class="log-row wraps pattern-row">
                  <b class="number">{row.count.toLocaleString('en')}</b>
                  <Sparkline
                    line={{ name: '', color: levelColors.get(row.level) ?? 'var(--muted)', points: row.points }}
                    period={found.data?.sample}
                  />
                  <Level name={row.level} />
                  <span class="message">
                    {isNew(row) && <Badge tone="warn">new</Badge>}
                    {row.pattern
                      .slice(0, 2000)
                      .split(/(<_>)/)
                      .map((part, i) => (i % 2 ? <i key={i}>{part}</i> : part))}
                  </span>
                </div>
              )}
            </ChoiceList>
          )
        }
      </Loaded>
    </Panel>
  );
}
