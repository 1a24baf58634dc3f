import { chooseZone, view } from '../client/view.ts';
import { clock, zoneNamed } from '../model/clock.ts';
import { formatSecond } from '../model/format.ts';
import { presetRanges, typedRange, type WrittenRange } from '../model/range-choices.ts';
import { parseRange } from '../model/time-range.ts';
import { Button, Form, Tabs, TextInput, useDraft } from '../ui/controls.tsx';
import { Calendar } from './calendar.tsx';

/** What the time picker shows when it is open. */
export function RangeForm({ onApply }: { onApply(range: WrittenRange): void }) {
  // A relative time stays one, so that the range goes on following the clock.
  const shown = (written: string, ms: number) => (written.startsWith('now') ? written : formatSecond(ms));
  const [from, setFrom] = useDraft(shown(view.from, view.range.fromMs));
  const [to, setTo] = useDraft(shown(view.to, view.range.toMs));
  const typed = typedRange({ from, to }, view.range.toMs, Date.now());
  const range = parseRange(typed.from, typed.to, Date.now());
  const { fromMs, toMs } = range ?? view.range;
  const presets = view.timeSettings?.ranges.length ? view.timeSettings.ranges : presetRanges();
  const zones = new Set(['', 'UTC', zoneNamed(view.timeSettings?.zone ?? ''), clock.zone]);
  const problem = typed.from && typed.to ? 'The start must be before the end.' : 'Type now-2h, 30m, 03:40 or a date.';
  const chooseDays = (first: string, last: string) => {
    setFrom(`${first} 00:00:00`);
    setTo(`${last} 23:59:59.999`);
  };
  return (
    <>
      <div class="presets">
        {presets.map((preset, i) => (
          <Button
            key={i}
            kind="quiet"
            isPressed={preset.from === view.from && preset.to === view.to}
            onClick={() => onApply(preset)}
          >
            {preset.name}
          </Button>
        ))}
      </div>
      <Calendar
        first={formatSecond(fromMs).slice(0, 10)}
        last={formatSecond(toMs).slice(0, 10)}
        onChoose={chooseDays}
      />
      <Form class="fields" onSubmit={() => range && onApply(typed)}>
        <Tabs
          value={clock.zone}
          options={[...zones].map((zone) => [zone, zone || 'Local time'])}
          onChange={chooseZone}
        />
        <span>From</span>
        <TextInput label="From" value={from} onInput={setFrom} />
        <span>To</span>
        <TextInput label="To" value={to} onInput={setTo} />
        <small class={range ? 'muted' : 'bad-text'}>
          {range ? `Times are in ${clock.zone || Intl.DateTimeFormat().resolvedOptions().timeZone}.` : problem}
        </small>
        <Button kind="primary">Apply</Button>
      </Form>
    </>
  );
}
