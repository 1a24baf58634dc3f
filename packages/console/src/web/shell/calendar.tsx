import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { clock } from '../model/clock.ts';
import { Button } from '../ui/controls.tsx';

/** Days are written `2026-01-31`. */
interface CalendarProps {
  readonly first: string;
  readonly last: string;
  onChoose(first: string, last: string): void;
}

const daysByKey: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };

const nameOf = (day: string, options: Intl.DateTimeFormatOptions): string =>
  new Date(day).toLocaleDateString('en', { ...options, timeZone: 'UTC' });

/** A month. One click chooses a day, and a second one all days up to another. Arrow keys move between the days. */
export function Calendar({ first, last, onChoose }: CalendarProps) {
  const [cursor, setCursor] = useState(last);
  const [anchor, setAnchor] = useState('');
  const cursorButton = useRef<HTMLButtonElement>(null);
  const followsCursor = useRef(false);
  useLayoutEffect(() => {
    if (followsCursor.current) cursorButton.current?.focus();
    followsCursor.current = false;
  }, [cursor]);
  const date = new Date(cursor);
  const dayAt = (number: number, monthsLater = 0) =>
    new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + monthsLater, number)).toISOString().slice(0, 10);
  const daysBefore = (new Date(dayAt(1)).getUTCDay() + 7 - clock.weekStartDay) % 7;
  const days = Array.from({ length: 42 }, (_, i) => dayAt(i + 1 - daysBefore));
  const choose = (day: string) => {
    const ends = [anchor || day, day].sort();
    onChoose(ends[0]!, ends[1]!);
    setAnchor(anchor ? '' : day);
  };
  const move = (event: KeyboardEvent, index: number) => {
    if (!daysByKey[event.key]) return;
    event.preventDefault();
    followsCursor.current = true;
    cursorButton.current?.focus();
    setCursor(dayAt(index + 1 - daysBefore + daysByKey[event.key]!));
  };
  return (
    <div class="calendar">
      <Button kind="quiet" icon="left" label="Show the month before" onClick={() => setCursor(dayAt(1, -1))} />
      <strong aria-live="polite">{nameOf(cursor, { month: 'long', year: 'numeric' })}</strong>
      <Button kind="quiet" icon="right" label="Show the month after" onClick={() => setCursor(dayAt(1, 1))} />
      {days.slice(0, 7).map((day) => (
        <small key={day} class="muted">
          {nameOf(day, { weekday: 'short' })}
        </small>
      ))}
      {days.map((day, i) => (
        <button
          key={day}
          ref={day === cursor ? cursorButton : null}
          type="button"
          class={`button quiet ${day.startsWith(cursor.slice(0, 7)) ? 'in-month' : ''}`}
          tabIndex={day === cursor ? 0 : -1}
          aria-label={nameOf(day, { dateStyle: 'long' })}
          aria-pressed={first <= day && day <= last}
          onClick={() => choose(day)}
          onKeyDown={(event) => move(event, i)}
        >
          {Number(day.slice(8))}
        </button>
      ))}
    </div>
  );
}
