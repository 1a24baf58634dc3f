// From the frames of a panel's queries to the frames that it draws: transformations, then defaults and overrides.
import {
  applyFieldOverrides,
  type DataFrame,
  type DataTransformerInfo,
  type Field,
  type FieldConfigOptionsRegistry,
  type FieldConfigSource,
  fieldMatchers,
  formattedValueToString,
  type GrafanaTheme2,
  getFieldDisplayName,
  getFrameMatchers,
  type InterpolateFunction,
  type MatcherConfig,
  standardTransformers,
} from '@grafana/data';
import {
  clamp,
  entryOf,
  interpolate,
  isObject,
  type Json,
  numberOf,
  objectOf,
  objectsOf,
  type Panel,
  type Scope,
  stringOf,
  type Transformation,
  transformationIds,
} from '@signaldb/dashboards';
import { of } from 'rxjs';
import { fieldScope } from './field-scope.ts';
import { isNumber, isTime } from './frames.ts';
import { checkInput, checkOutput } from './growth.ts';
import { asSeries, ownTransformations } from './own-transformations.ts';

export interface Look {
  readonly theme: GrafanaTheme2;
  readonly timeZone: string;
  readonly scope: Scope;
}

const transformers = new Map<string, DataTransformerInfo>(
  Object.values(standardTransformers).map((one) => [one.id, one]),
);
const [stepsMax, overridesMax] = [100, 1000];

function transformed(frames: DataFrame[], { id, options: written, filter }: Transformation, scope: Scope): DataFrame[] {
  const expand = (text: string) => interpolate(text, scope);
  const options = JSON.parse(JSON.stringify(written), (_, value) =>
    typeof value === 'string' ? expand(value) : value,
  );
  const matches = filter?.options ? getFrameMatchers(filter as MatcherConfig) : () => true;
  const input = frames.filter((frame) => matches(frame));
  checkInput(id, input, options);
  let output = entryOf(ownTransformations, id)?.(input, options);
  let failure: unknown;
  if (!output) {
    const { operator, defaultOptions } = transformers.get(id.replace('seriesToColumns', 'joinByField'))!;
    const results = of(input).pipe(operator({ ...defaultOptions, ...options }, { interpolate: expand }));
    results.subscribe({ next: (result) => (output = result), error: (error) => (failure = error) });
  }
  if (!output) throw new Error(`The transformation "${id}" failed: ${(failure as Error | undefined)?.message}`);
  checkOutput(id, input, output);
  return [...output, ...frames.filter((frame) => !matches(frame))];
}

/** Grafana's JSON has no infinity, so the first step has the value null. */
function thresholdsOf(value: unknown): Json | undefined {
  const steps = objectsOf(objectOf(value).steps).map(({ value, color }, i) => ({
    value: i === 0 ? -Infinity : (numberOf(value) ?? -Infinity),
    color: stringOf(color),
  }));
  return isObject(value) ? { mode: value.mode, steps: steps.sort((a, b) => a.value - b.value || 0) } : undefined;
}

/** Each reads an option, and gives undefined for a value of the wrong type. */
const standardOptions: Readonly<Record<string, (value: unknown) => unknown>> = {
  ...{
    min: numberOf,
    max: numberOf,
    thresholds: thresholdsOf,
    links: objectsOf,
    mappings: objectsOf,
    fieldMinMax: Boolean,
  },
  ...Object.fromEntries(
    ['unit', 'displayName', 'noValue', 'nullValueMode'].map((id) => [id, (value) => stringOf(value) || undefined]),
  ),
  decimals: (value) => (numberOf(value) === undefined ? undefined : clamp(numberOf(value)!, 0, 15)),
  color: (value) => (objectOf(value).mode ? { ...objectOf(value) } : undefined),
};

/** Tells @grafana/data which options exist. All of `custom` do. */
function registryOf(custom: Json, replace: InterpolateFunction): FieldConfigOptionsRegistry {
  const getIfExists = (id: string) => {
    // A longer path, or one through an inherited member, could lead to the functions that all objects share.
    const isCustom = /^custom(\.[a-zA-Z]+){1,2}$/.test(id) && !(id.split('.')[1]! in {});
    const read = isCustom ? (value: unknown) => structuredClone(value) : entryOf(standardOptions, id);
    const process = (value: unknown, { field }: { field: Field }) => {
      if (id !== 'displayName' || !value) return read!(value);
      const name = replace(stringOf(value), field.state!.scopedVars);
      // Later overrides match the new name.
      field.state!.displayName = null;
      return name;
    };
    const shouldApply = (field: Field) => !['min', 'max', 'decimals'].includes(id) || isNumber(field);
    return read && { id, isCustom, path: id.replace('custom.', ''), process, shouldApply };
  };
  const all = [...Object.keys(standardOptions), ...Object.keys(custom).map((key) => `custom.${key}`)].map(getIfExists);
  return { getIfExists, list: () => all.filter(Boolean) } as unknown as FieldConfigOptionsRegistry;
}

const typesWithPalette = ['timeseries', 'piechart', 'barchart', 'histogram'];

/** A panel's field options, with those that Grafana assumes. */
export function fieldConfigOf({ type, fieldConfig: { defaults, overrides } }: Panel): FieldConfigSource {
  const steps = [{ color: 'green' }, { color: 'red', value: 80 }];
  const own = {
    ...defaults,
    color: standardOptions.color!(defaults.color) ?? {
      mode: typesWithPalette.includes(type) ? 'palette-classic' : 'thresholds',
    },
    thresholds: thresholdsOf(defaults.thresholds) ?? thresholdsOf({ mode: 'absolute', steps }),
    custom: objectOf(defaults.custom),
  };
  const known = overrides.filter(({ matcher }) => fieldMatchers.getIfExists(matcher.id)).slice(0, overridesMax);
  return { defaults: own, overrides: known } as FieldConfigSource;
}

/** Replaces the variables of a dashboard, and those of the field that @grafana/data passes. */
export const replacerOf =
  (scope: Scope): InterpolateFunction =>
  (text, scoped) =>
    interpolate(text, scoped?.__dataContext ? fieldScope(scope, scoped.__dataContext.value) : scope);

/** The frames that a panel draws. Each field has `display`, and its name in `state`. */
export function prepare(panel: Panel, raw: readonly DataFrame[], { theme, timeZone, scope }: Look): DataFrame[] {
  // Transformations cache names in the fields.
  let data = raw.map(
    (frame): DataFrame => ({
      ...frame,
      fields: frame.fields.map((field) => ({ ...field, config: { ...field.config }, state: {} })),
    }),
  );
  for (const step of panel.transformations.filter(({ id }) => transformationIds.includes(id)).slice(0, stepsMax))
    if (data.length > 0) data = transformed(data, step, scope);
  if (panel.type === 'timeseries' && data.some(({ fields }) => fields.some(isTime))) data = asSeries(data);
  const [fieldConfig, replaceVariables] = [fieldConfigOf(panel), replacerOf(scope)];
  const fieldConfigRegistry = registryOf(fieldConfig.defaults.custom, replaceVariables);
  const frames = applyFieldOverrides({ data, fieldConfig, fieldConfigRegistry, replaceVariables, theme, timeZone });
  let numbers = 0;
  for (const frame of frames)
    for (const field of frame.fields) {
      getFieldDisplayName(field, frame, frames);
      // Columns of strings take no colour of the palette.
      if (isNumber(field)) field.state!.seriesIndex = numbers++;
    }
  return frames;
}

/** The name that a prepared field is shown with. */
export const nameOf = (field: Field): string => field.state?.displayName ?? field.name;

/** A value of a prepared field, with its unit or mapping. */
export const textOf = (field: Field, value: unknown, decimals?: number): string =>
  formattedValueToString(field.display!(value, decimals));

/** Whether a prepared field is left out of a part of its panel. */
export const isHiddenFrom = (field: Field, part: 'viz' | 'legend' | 'tooltip'): boolean =>
  !!field.config.custom?.hideFrom?.[part];

/** Whether a field is drawn, or can be switched on in the legend. */
export const mayBeDrawn = (field: Field): boolean => !isHiddenFrom(field, 'viz') || !isHiddenFrom(field, 'legend');
