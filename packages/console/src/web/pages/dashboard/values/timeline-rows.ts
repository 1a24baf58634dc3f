import { type Field, formattedValueToString } from '@grafana/data';
import { numberOf, objectOf } from '@signaldb/dashboards';
import { isTime } from '../data/frames.ts';
import { isHiddenFrom, nameOf, textOf } from '../data/prepare.ts';
import type { PanelData } from './panel-data.ts';

const rowsMax = 200;

/** A row for each series, with the periods in which it has one state. */
export function timelineRows({ frames, panel, range }: PanelData) {
  const isHistory = panel.type === 'status-history';
  return frames
    .flatMap((frame) => {
      const time = frame.fields.find(isTime);
      const fields = time ? frame.fields.filter((field) => field !== time && !isHiddenFrom(field, 'viz')) : [];
      return fields.map((field) => {
        const periods: {
          fromMs: number;
          toMs: number;
          text: string;
          color: string;
          state: string;
          rowIndex: number;
        }[] = [];
        const steps =
          field.config.color?.mode === 'thresholds' && !field.config.mappings?.length
            ? field.config.thresholds?.steps
            : undefined;
        const { spanNulls, insertNulls } = objectOf(field.config.custom);
        const stepMs = numberOf(insertNulls) || (time!.config.interval ?? Infinity);
        const bridgedMs = spanNulls === true ? Infinity : (numberOf(spanNulls) ?? 0);
        for (const [rowIndex, value] of field.values.entries()) {
          const fromMs = time!.values[rowIndex];
          const nextMs = time!.values[rowIndex + 1] ?? range.toMs;
          const toMs = nextMs - fromMs <= bridgedMs ? nextMs : Math.min(nextMs, fromMs + stepMs);
          const display = field.display!(value);
          const [text, color = '#808080'] = [formattedValueToString(display), display.color];
          if (!text) continue;
          const step = steps && steps.length > 1 ? steps.findLastIndex((one) => value >= one.value) : -1;
          const state =
            step < 0
              ? text
              : step === 0
                ? `< ${textOf(field, steps![1]!.value)}`
                : `${textOf(field, steps![step]!.value)}+`;
          const last = periods.at(-1);
          if (!isHistory && panel.options.mergeValues !== false && last?.state === state && last.toMs === fromMs)
            Object.assign(last, { toMs, text: state });
          else periods.push({ fromMs, toMs, text, color, state, rowIndex });
        }
        return { frame, field, periods };
      });
    })
    .slice(0, rowsMax);
}

/** The names of the rows. A long list of labels is reduced to the values that differ. What is still too long loses its middle. */
export function rowNames(fields: readonly Field[], fits: (text: string) => boolean): string[] {
  const keys = [...new Set(fields.flatMap(({ labels }) => Object.keys(labels ?? {})))];
  const varying = keys.filter((key) => fields.some(({ labels }) => labels?.[key] !== fields[0]!.labels?.[key]));
  const allFit = fields.map(nameOf).every(fits);
  return fields.map((field) => {
    const values = (varying.length > 0 ? varying : keys).flatMap((key) => field.labels?.[key] ?? []);
    const name = (!allFit && nameOf(field).endsWith('"}') && [...new Set(values)].join(' ')) || nameOf(field);
    let text = name;
    for (let kept = Math.min(40, name.length >> 1); kept > 0 && !fits(text); kept--)
      text = `${name.slice(0, kept)}…${name.slice(-kept)}`;
    return text;
  });
}
