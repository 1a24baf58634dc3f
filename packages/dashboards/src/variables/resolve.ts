import { durationText } from '@signaldb/codecs/duration';
import { durationMs, roundStepMs } from '../durations.ts';
import { numberOf, stringOf } from '../json.ts';
import type { Choice, Variable } from '../model.ts';
import { autoValue, foundChoices, type Lookup, lookupOf, writtenChoices } from './choices.ts';
import { type Binding, namesIn, type Scope } from './interpolate.ts';

/** The value that stands for all choices. */
export const allValue = '$__all';

/** A variable with its choices and the chosen values. */
export interface Selection extends Binding {
  readonly variable: Variable;
  readonly choices: readonly Choice[];
  readonly chosen: readonly string[];
  /** The chosen values with their texts. All gives every choice. */
  readonly each: readonly Choice[];
  readonly error?: string;
}

export interface ResolveOptions {
  /** Has the built-in variables. */
  readonly scope: Scope;
  readonly rangeMs: number;
  /** The values that the URL has for a variable. */
  wanted(variable: Variable): readonly string[];
  /** Whether wanted values count even if they aren't offered, as those of a link to a pod that has ended. */
  isTrusted(variable: Variable): boolean;
  find(lookup: Lookup, variable: Variable): Promise<readonly string[]>;
}

function chosenOf(variable: Variable, choices: readonly Choice[], options: ResolveOptions): readonly string[] {
  const { type, saved, hasAll, isMulti } = variable;
  const wanted = options.wanted(variable);
  if (type === 'adhoc' || type === 'groupby') return (wanted.length > 0 ? wanted : saved).filter(Boolean);
  if (type === 'constant' || type === 'datasource') return [choices[0]!.value];
  if (type === 'textbox') return [wanted[0] ?? (saved[0] || choices[0]?.value) ?? ''];
  const known = new Map(choices.flatMap(({ text, value }) => [[text, value] as const]));
  for (const { value } of choices) known.set(value, value);
  const isTrusted = wanted.length > 0 && options.isTrusted(variable);
  const kept = (wanted.length > 0 ? wanted : saved).flatMap((written) => {
    const value = written.startsWith(autoValue) ? autoValue : written;
    if (value === allValue || (value === 'All' && !known.has(value))) return hasAll ? allValue : [];
    return known.get(value) ?? (isTrusted ? value : []);
  });
  if (kept.includes(allValue) || (kept.length === 0 && hasAll)) return [allValue];
  return kept.length > 0 ? kept.slice(0, isMulti ? undefined : 1) : [choices[0]?.value ?? ''];
}

function selectionOf(variable: Variable, choices: readonly Choice[], options: ResolveOptions): Selection {
  const chosen = chosenOf(variable, choices, options);
  const isAll = chosen[0] === allValue;
  const texts = new Map(choices.map(({ text, value }) => [value, text]));
  const { auto_count: count, auto_min: least } = variable.spec;
  const auto = Math.max(roundStepMs(options.rangeMs / (numberOf(count) || 30)), durationMs(stringOf(least) || '10s'));
  const each = isAll
    ? choices
    : chosen.map((value) =>
        value === autoValue
          ? { text: durationText(auto), value: durationText(auto) }
          : { text: texts.get(value) ?? value, value },
      );
  const isVerbatim = isAll && variable.allValue !== '';
  return {
    ...{ variable, choices, chosen, each, isVerbatim },
    values: isVerbatim ? [variable.allValue] : each.map(({ value }) => value),
    text: isAll ? 'All' : each.map(({ text }) => text).join(' + '),
    isList: variable.isMulti || variable.hasAll,
  };
}

/** A scope with these variables. */
export function scopeOf(selections: readonly Selection[], outer: Scope): Scope {
  const byName = new Map(selections.map((selection) => [selection.variable.name, selection]));
  return (name, path) => byName.get(name) ?? outer(name, path);
}

/**
 * Finds the choices and values of all variables. Each starts when those that it refers to are known, and a reference
 * that closes a cycle stays as it is. A variable that fails has an `error` and no choices.
 */
export function resolveVariables(variables: readonly Variable[], options: ResolveOptions): Promise<Selection[]> {
  const byName = new Map(variables.map((variable) => [variable.name, variable]));
  const started = new Map<Variable, Promise<Selection> | undefined>();

  function start(variable: Variable): Promise<Selection> | undefined {
    if (started.has(variable)) return started.get(variable);
    started.set(variable, undefined);
    const names = new Set(namesIn(JSON.stringify([variable.query, variable.regex])));
    const needed = [...names].flatMap((name) => (byName.has(name) && start(byName.get(name)!)) || []);
    started.set(variable, resolve(variable, needed));
    return started.get(variable);
  }

  async function resolve(variable: Variable, needed: readonly Promise<Selection>[]): Promise<Selection> {
    const scope = scopeOf(await Promise.all(needed), options.scope);
    try {
      if (variable.type !== 'query') return selectionOf(variable, writtenChoices(variable, scope), options);
      const lookup = variable.language && lookupOf(variable, scope);
      const choices = lookup ? foundChoices(variable, lookup, await options.find(lookup, variable), scope) : [];
      return selectionOf(variable, choices, options);
    } catch (error) {
      const failed = selectionOf({ ...variable, type: 'query' }, [], options);
      return { ...failed, variable, error: (error as Error).message };
    }
  }

  return Promise.all([...byName.values()].map((variable) => start(variable)!));
}
