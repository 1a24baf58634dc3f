// Chooses the value that a search shows for a field with several: that of the event, link or element that matched.
import {
  compileExpression,
  type Field,
  type FieldExpression,
  fieldsOf,
  labelOf,
  type OwnField,
  type Pipeline,
  type ReadField,
  type SpansetExpression,
  scalarsOf,
  type Value,
} from '@signaldb/traceql';
import { type FieldReader, fieldReader, itemsReader } from '../fields/read-field.ts';
import type { Spans } from '../spans/spans.ts';

/** A part of a filter that a single value can meet. */
interface Condition {
  readonly expression: FieldExpression;
  readonly fields: readonly Field[];
  readonly evaluate: (read: ReadField) => Value;
}

/** Returns a function that creates the reader of a field's shown value. Only an array that no condition names stays one. */
export function shownValues(spans: Spans, pipeline: Pipeline): (field: Field) => FieldReader {
  const conditions = filtersOf(pipeline).flatMap(conditionsOf);
  const readerOf = perField((field: Field) => fieldReader(spans, field));
  const itemsOf = perField((field: OwnField) => itemsReader(spans, field));

  /** The first of some values that meets the most conditions. Undefined if none meets any. */
  function matchingElement(field: Field, own: readonly Condition[], row: number, value: Value): Value {
    const [label, elements] = [labelOf(field), scalarsOf(value)];
    const scores = elements.map((element) =>
      countMet(own, (other) => (labelOf(other) === label ? element : readerOf(other)(row))),
    );
    const best = indexOfBest(scores);
    return scores[best]! > 0 ? elements[best] : undefined;
  }

  /** The value in the event or link that meets the most conditions on this field, and then the most on others. */
  function ofBestItem(field: OwnField, own: readonly Condition[], row: number): Value {
    const isSibling = (other: Field): other is OwnField => other.node !== 'parent' && listOf(other) === listOf(field);
    const all = conditions.filter(({ fields }) => fields.some(isSibling));
    const inRow = perField((other: OwnField) => itemsOf(other)(row));
    const scores = inRow(field).map((value, item) => {
      const read: ReadField = (other) => (isSibling(other) ? inRow(other)[item] : readerOf(other)(row));
      return value === undefined ? -1 : countMet(own, read) * (all.length + 1) + countMet(all, read);
    });
    return inRow(field)[indexOfBest(scores)];
  }

  return (field) => {
    const own = conditions.filter(({ fields }) => fields.some((other) => labelOf(other) === labelOf(field)));
    const comparisons = own.filter(({ expression }) => selectsElements(expression));
    const isOfItems = field.node !== 'parent' && listOf(field) !== undefined;
    return (row) => {
      const value = isOfItems ? ofBestItem(field, own, row) : readerOf(field)(row);
      return Array.isArray(value) ? (matchingElement(field, comparisons, row, value) ?? value) : value;
    };
  };
}

const countMet = (conditions: readonly Condition[], read: ReadField): number =>
  conditions.filter(({ evaluate }) => evaluate(read) === true).length;

const indexOfBest = (scores: readonly number[]): number =>
  scores.reduce((best, score, i) => (score > scores[best]! ? i : best), 0);

/** `!=` and `!~` hold for an array as a whole. */
const selectsElements = (expression: FieldExpression): boolean =>
  expression.node === 'comparison' && !expression.operator.startsWith('!');

/** The list of a span that has a value of the field in each of its items. */
function listOf(field: OwnField): 'event' | 'link' | undefined {
  const scope = field.node === 'attribute' ? field.scope : field.intrinsic.split(':')[0];
  return scope === 'event' || scope === 'link' ? scope : undefined;
}

/** Creates something once for each field. */
function perField<F extends Field, T>(create: (field: F) => T): (field: F) => T {
  const known = new Map<string, T>();
  return (field) => {
    const label = labelOf(field);
    if (!known.has(label)) known.set(label, create(field));
    return known.get(label)!;
  };
}

function filtersOf({ spansets, stages }: Pipeline): FieldExpression[] {
  return [spansets, ...stages.flatMap((stage) => (stage.node === 'where' ? stage.spansets : []))].flatMap(filtersIn);
}

function filtersIn(spansets: SpansetExpression): FieldExpression[] {
  if (spansets.node === 'filter') return spansets.filter ? [spansets.filter] : [];
  return spansets.node === 'pipeline'
    ? filtersOf(spansets.pipeline)
    : [spansets.left, spansets.right].flatMap(filtersIn);
}

function conditionsOf(expression: FieldExpression): Condition[] {
  if (expression.node === 'logical') return expression.operands.flatMap(conditionsOf);
  if (expression.node === 'not') return [];
  // Few searches show a field with several values, so regular expressions are compiled only then.
  let compiled: Condition['evaluate'] | undefined;
  const evaluate = (read: ReadField): Value => {
    compiled ??= compileExpression(expression);
    return compiled(read);
  };
  return [{ expression, fields: fieldsOf(expression), evaluate }];
}
