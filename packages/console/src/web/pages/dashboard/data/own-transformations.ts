// The transformations that Grafana has outside of @grafana/data.

import {
  type DataFrame,
  type Field,
  FieldType,
  getFieldDisplayName,
  getFieldMatcher,
  outerJoinDataFrames,
  reduceField,
} from '@grafana/data';
import { isObject, type Json, objectOf, objectsOf, regExpOf, stringOf, stringsOf } from '@signaldb/dashboards';
import { fieldOf, frameOf, isNumber, isTime, named } from './frames.ts';
import { checkCells } from './growth.ts';

type Transform = (frames: DataFrame[], options: Json) => DataFrame[];

const columnsMax = 1000;

/** A field for each key of the rows. Its type is that of its first value. */
function fieldsOfRows(rows: readonly Json[]): Field[] {
  const names = [...new Set(rows.flatMap(Object.keys))].slice(0, columnsMax);
  checkCells(rows.length * names.length);
  return names.map((name) => {
    const values = rows.map((row) => (Object.hasOwn(row, name) ? row[name] : null));
    const type = typeof values.find((value) => value !== null);
    return fieldOf(
      name,
      ['number', 'string', 'boolean'].includes(type) ? (type as FieldType) : FieldType.other,
      values,
    );
  });
}

function jsonIn(text: string): Json | undefined {
  try {
    return Object(JSON.parse(text));
  } catch {
    return undefined;
  }
}

function pairsIn(text: string): Json {
  const pairs = text.matchAll(/([^\s,;&{}"'=:]+)(?:["']?[=:]\s?(?:"((?:\\.|[^"\\])*)"|([^\s,;&{}]*)))?/g);
  return Object.fromEntries([...pairs].map(([, key, quoted, bare]) => [key, quoted ?? bare ?? '']));
}

function extracted(value: unknown, { format, regExp, delimiter, jsonPaths }: Json): Json {
  const text = typeof value === 'string' ? value : JSON.stringify(value ?? '');
  if (format === 'regexp') return { ...regExpOf(stringOf(regExp)).exec(text)?.groups };
  if (format === 'delimiter')
    return Object.fromEntries(text.split(stringOf(delimiter) || ',').map((key) => [key.trim(), 1]));
  const all = isObject(value)
    ? value
    : format === 'kvp'
      ? pairsIn(text)
      : (jsonIn(text) ?? (format === 'json' ? {} : pairsIn(text)));
  const paths = format === 'json' ? objectsOf(jsonPaths).filter(({ path }) => path) : [];
  const at = (path: string) => all[path] ?? (path.match(/[^.[\]"']+/g) ?? []).reduce((inner, key) => inner?.[key], all);
  return paths.length > 0
    ? Object.fromEntries(paths.map(({ path, alias }) => [alias || path, at(stringOf(path)) ?? null]))
    : all;
}

const extractFields: Transform = (frames, options) =>
  frames.map((frame) => {
    const source = named(frame, options.source);
    if (!source) return frame;
    const kept = options.replace ? frame.fields.filter((field) => options.keepTime && isTime(field)) : frame.fields;
    const added = fieldsOfRows(source.values.map((value) => extracted(value, options)));
    for (const field of added) if (kept.some(({ name }) => name === field.name)) field.name += ' 1';
    return { ...frame, fields: [...kept, ...added] };
  });

/** One frame for each combination of the values in some fields, which become labels. */
function partition(frame: DataFrame, keys: readonly Field[], keepsKeys = false): DataFrame[] {
  const groups = Map.groupBy(Array(frame.length).keys(), (row) =>
    JSON.stringify(keys.map(({ values }) => values[row])),
  );
  return [...groups.values()].map((rows) => {
    const labels = Object.fromEntries(keys.map(({ name, values }) => [name, String(values[rows[0]!])]));
    const fields = frame.fields
      .filter((field) => keepsKeys || !keys.includes(field))
      .map((field) => ({
        ...{ ...field, state: {}, values: rows.map((row) => field.values[row]) },
        ...(keys.length > 0 && !isTime(field) && { labels: { ...field.labels, ...labels } }),
      }));
    return frameOf(fields, frame);
  });
}

/** One frame for each series. The strings of a table are its labels. */
export const asSeries = (frames: readonly DataFrame[]): DataFrame[] =>
  frames.flatMap((frame) => {
    const keys = frame.fields.filter(({ type }) => type === FieldType.string);
    if (!frame.fields.some(isTime)) return [];
    return (keys.length > 0 ? partition(frame, keys) : [frame]).flatMap((part) =>
      part.fields.filter(isNumber).map((field) => frameOf([part.fields.find(isTime)!, field], part)),
    );
  });

/** A table for each query, with a row for each series: its labels, and the series itself in `Trend`. */
const timeSeriesTable: Transform = (frames, options) =>
  [...Map.groupBy(asSeries(frames), ({ refId = '' }) => refId)].map(([refId, series]) => {
    const reducer = stringOf(objectOf(options[refId]).stat) || 'lastNotNull';
    const trends = series.map((frame) => ({
      ...frame,
      value: reduceField({ field: frame.fields[1]!, reducers: [reducer] })[reducer],
    }));
    const labels = fieldsOfRows(series.map(({ fields }) => fields[1]!.labels ?? {}));
    return frameOf([...labels, fieldOf(`Trend #${refId}`, FieldType.frame, trends)], { refId });
  });

/** A column for each value of one label. Each combination of the others has as many rows as its longest series. */
const joinByLabels: Transform = (frames, { value, join }) => {
  const series = frames.flatMap(({ fields }) => fields.filter(isNumber));
  const others = new Set(series.flatMap(({ labels = {} }) => Object.keys(labels)).filter((name) => name !== value));
  const names = stringsOf(join).length > 0 ? stringsOf(join) : [...others];
  const keysOf = ({ labels = {} }: Field) => names.map((name) => [name, labels[name] ?? '']);
  const rows = [...Map.groupBy(series, (field) => JSON.stringify(keysOf(field))).values()].flatMap((group) =>
    Array.from({ length: Math.max(...group.map(({ values }) => values.length)) }, (_, row) =>
      Object.fromEntries([
        ...keysOf(group[0]!),
        ...group.map(({ labels = {}, values }) => [labels[value] ?? 'Value', values[row] ?? null]),
      ]),
    ),
  );
  return rows.length > 0 ? [frameOf(fieldsOfRows(rows))] : frames;
};

/** The options that a table's columns give to a field: those that are mapped, and those named like an option. */
function configFrom(frame: DataFrame, mappings: unknown, valueIn: (field: Field, reducer: string) => unknown): Json {
  const config: Json = {};
  for (const field of frame.fields) {
    const name = getFieldDisplayName(field, frame);
    const {
      handlerKey: key = name.toLowerCase(),
      reducerId,
      handlerArguments,
    } = objectsOf(mappings).find(({ fieldName }) => fieldName === name) ?? {};
    const value = valueIn(field, reducerId ?? 'lastNotNull');
    if (['min', 'max', 'decimals'].includes(key)) config[key] = Number(value);
    if (['unit', 'displayName'].includes(key)) config[key] = String(value);
    if (key === 'color') config.color = { mode: 'fixed', fixedColor: value };
    if (key !== 'threshold1') continue;
    config.thresholds ??= { mode: 'absolute', steps: [{ value: -Infinity, color: 'green' }] };
    config.thresholds.steps.push({
      value: Number(value),
      color: stringOf(handlerArguments?.threshold?.color) || 'red',
    });
    config.thresholds.steps.sort((a: Json, b: Json) => a.value - b.value);
  }
  return config;
}

const rowsToFields: Transform = (frames, { mappings }) =>
  frames.map((frame) => {
    const mapped = (key: string) =>
      named(frame, objectsOf(mappings).find(({ handlerKey }) => handlerKey === key)?.fieldName);
    const names = mapped('field.name') ?? frame.fields.find(({ type }) => type === FieldType.string);
    const numbers = mapped('field.value') ?? frame.fields.find(isNumber);
    if (!names || !numbers) return frame;
    const isLabel = (field: Field) =>
      objectsOf(mappings).some(
        ({ fieldName, handlerKey }) => handlerKey === 'field.label' && named(frame, fieldName) === field,
      );
    const labelFields = frame.fields.filter(isLabel);
    const fields = names.values.slice(0, columnsMax).map((name, row) =>
      fieldOf(String(name), numbers.type, [numbers.values[row]], {
        labels: Object.fromEntries(labelFields.map((field) => [field.name, String(field.values[row])])),
        config: configFrom(frame, mappings, ({ values }) => values[row]),
      }),
    );
    return frameOf(fields, frame);
  });

const configFromData: Transform = (frames, { configRefId = 'config', mappings, applyTo }) => {
  const source = frames.find(({ refId }) => refId === configRefId);
  if (!source) return frames;
  const config = configFrom(source, mappings, (field, reducer) => reduceField({ field, reducers: [reducer] })[reducer]);
  const applies = getFieldMatcher(applyTo ?? { id: 'numeric' });
  return (frames.length > 1 ? frames.filter((frame) => frame !== source) : frames).map((frame) => ({
    ...frame,
    fields: frame.fields.map((field) =>
      applies(field, frame, frames) ? { ...field, config: { ...field.config, ...config } } : field,
    ),
  }));
};

export const ownTransformations: Readonly<Record<string, Transform>> = {
  ...{ extractFields, timeSeriesTable, joinByLabels, rowsToFields, configFromData },
  partitionByValues: (frames, { fields, keepFields }) =>
    frames.flatMap((frame) =>
      partition(
        frame,
        stringsOf(fields).flatMap((name) => named(frame, name) ?? []),
        keepFields,
      ),
    ),
  prepareTimeSeries(frames, { format = 'wide' }) {
    const series = asSeries(frames);
    if (format === 'wide') return [outerJoinDataFrames({ frames: series }) ?? []].flat();
    if (format !== 'long') return series;
    const rows = series.flatMap(({ fields: [time, field] }) =>
      time!.values.map((Time, row) => ({ Time, ...field!.labels, [field!.name]: field!.values[row] })),
    );
    const fields = fieldsOfRows(rows.sort((a, b) => a.Time - b.Time));
    return [frameOf(fields.map((field, i) => (i === 0 ? { ...field, type: FieldType.time } : field)))];
  },
};
