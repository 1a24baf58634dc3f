import { parseTypedDurationMs } from '@signaldb/codecs/duration';
import { useEffect, useRef, useState } from 'preact/hooks';
import { change, refresh, select, view } from '../client/view.ts';
import { clock } from '../model/clock.ts';
import { formatSecond, formatSeconds } from '../model/format.ts';
import { rangeName, stepped, type WrittenRange, zoomedOut } from '../model/range-choices.ts';
import { Button, Select } from '../ui/controls.tsx';
import { Icon } from '../ui/icon.tsx';
import { lazy } from '../ui/lazy.tsx';

const RangeForm = lazy(async () => (await import('./range-form.tsx')).RangeForm);

const defaultPauses = ['5s', '10s', '30s', '1m', '5m', '15m', '1h'];

/** The seconds of a pause, which Grafana's links write as `30s` or `1m`. 0 if there is no refresh. */
function secondsOfPause(pause: string): number {
  const seconds = Math.round((parseTypedDurationMs(/^\d+$/.test(pause) ? `${pause}s` : pause) ?? 0) / 1000);
  return seconds && Math.min(Math.max(seconds, 5), 86_400);
}

/** A refresh would abort what is loading, and replace the times that are being typed. */
const isBusy = () => document.hidden || document.querySelector('.progress, :popover-open');

function RefreshPicker() {
  const pauseSeconds = secondsOfPause(view.pause);
  useEffect(() => {
    const timer = pauseSeconds > 0 ? setInterval(() => isBusy() || refresh(), pauseSeconds * 1000) : undefined;
    return () => clearInterval(timer);
  }, [pauseSeconds]);
  const offered = view.timeSettings?.pauses.length ? view.timeSettings.pauses : defaultPauses;
  const choices = [...new Set([0, pauseSeconds, ...offered.map(secondsOfPause)])].sort((a, b) => a - b);
  return (
    <Select
      label="Automatic refresh"
      value={String(pauseSeconds || 'off')}
      options={choices.map((seconds) =>
        seconds > 0 ? [String(seconds), `Every ${formatSeconds(seconds)}`] : ['off', 'No refresh'],
      )}
      onChange={(chosen) => select({ refresh: chosen })}
    />
  );
}

function rangeText(): string {
  const own = view.timeSettings?.ranges.find(({ from, to }) => from === view.from && to === view.to);
  const [from, to] = [formatSecond(view.range.fromMs), formatSecond(view.range.toMs)];
  return own?.name ?? rangeName(view) ?? `${from} – ${to.slice(to.startsWith(from.slice(0, 11)) ? 11 : 0)}`;
}

/** The controls for the time range and its refresh. */
export function RangePicker() {
  const popover = useRef<HTMLDivElement>(null);
  const [isOpen, setOpen] = useState(false);
  const apply = ({ from, to }: WrittenRange) => {
    popover.current!.hidePopover();
    change({ from, to: to === 'now' ? '' : to });
  };
  return (
    <>
      <span class="range-steps">
        <button type="button" class="button" popovertarget="range" onPointerEnter={RangeForm.preload}>
          <Icon name="clock" /> <span class="clip">{rangeText()}</span>{' '}
          {clock.zone && <span class="muted clip">{clock.zone}</span>} <Icon name="down" />
        </button>
        <Button kind="quiet" icon="left" label="Move the range back" onClick={() => apply(stepped(view, -1))} />
        <Button kind="quiet" icon="right" label="Move the range forward" onClick={() => apply(stepped(view, 1))} />
        <Button kind="quiet" icon="zoomOut" label="Zoom out in time" onClick={() => apply(zoomedOut(view))} />
      </span>
      <div ref={popover} id="range" popover="auto" onBeforeToggle={({ newState }) => setOpen(newState === 'open')}>
        {isOpen && <RangeForm onApply={apply} />}
      </div>
      <RefreshPicker />
      <Button icon="refresh" label="Refresh" onClick={refresh} />
    </>
  );
}
