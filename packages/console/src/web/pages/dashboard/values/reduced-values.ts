import { type FieldDisplay, fieldReducers, formattedValueToString, getFieldDisplayValues } from '@grafana/data';
import { clamp, numberOf, objectOf, stringOf, stringsOf } from '@signaldb/dashboards';
import type { Place } from '../data/field-scope.ts';
import { fieldConfigOf, replacerOf } from '../data/prepare.ts';
import type { PanelData } from './panel-data.ts';

export interface Reduced extends FieldDisplay {
  readonly title: string;
  readonly text: string;
  readonly color: string;
  /** Undefined if there is no data. */
  readonly place: Place | undefined;
}

const valuesMax = 500;

/** One value for each series or row. Without data, there is one value that says so. */
export function reducedValues({ panel, frames, look }: PanelData): Reduced[] {
  const { calcs, fields, values, limit } = objectOf(panel.options.reduceOptions);
  const known = stringsOf(calcs).filter((id) => fieldReducers.getIfExists(id));
  const reduceOptions = {
    calcs: known.length > 0 ? known.slice(0, 10) : ['lastNotNull'],
    fields: stringOf(fields),
    values: !!values,
    limit: clamp(numberOf(limit) || 25, 1, valuesMax),
  };
  const all = getFieldDisplayValues({
    ...{
      ...look,
      reduceOptions,
      data: [...frames],
      sparkline: true,
      percentChange: !!panel.options.showPercentChange,
    },
    fieldConfig: fieldConfigOf(panel),
    replaceVariables: replacerOf(look.scope),
  });
  return all.slice(0, valuesMax).map((value) => {
    const { display, view, colIndex = 0, rowIndex } = value;
    const frame = view?.dataFrame;
    const place = frame && {
      frame,
      field: frame.fields[colIndex]!,
      rowIndex,
      calculatedValue: rowIndex === undefined ? display : undefined,
    };
    return {
      ...value,
      place,
      title: display.title ?? '',
      text: formattedValueToString(display),
      color: display.color ?? '#808080',
    };
  });
}

/** The ends of a gauge. Percentages have their natural range, and other values start at zero. */
export function endsOf({ field, place }: Reduced): { min: number; max: number } {
  const own = place?.field.config ?? field;
  const whole = own.unit === 'percent' ? 100 : own.unit === 'percentunit' ? 1 : undefined;
  const min = numberOf(own.min) ?? Math.min(0, numberOf(field.min) ?? 0);
  const max = numberOf(own.max) ?? whole ?? numberOf(field.max) ?? 100;
  return { min, max: max > min ? max : min + 1 };
}
