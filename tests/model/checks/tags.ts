import { randomField } from '../filters/random-span-filter.ts';
import { attributeScopes, type FieldValue, fieldValues } from '../filters/span-field.ts';
import { type SpanInTrace, tracesOf } from '../filters/span-in-trace.ts';
import { fieldText } from '../filters/traceql.ts';
import { differenceOf } from '../finding.ts';
import { type CheckContext, orError } from './context.ts';

async function fetchJson(url: string): Promise<Record<string, unknown>> {
  const response = await fetch(url);
  const text = await response.text();
  if (response.status !== 200) throw new Error(`status ${response.status} ${text}`);
  return JSON.parse(text);
}

interface TagValue {
  readonly type: string;
  readonly value: string;
}

/** Checks the names of all attributes, and the values of some. */
export async function checkTags({ random, input, ports, questions, report }: CheckContext): Promise<void> {
  const spans = [...tracesOf(input.spans).values()].flat();
  const namesUrl = `http://127.0.0.1:${ports.tempo}/api/v2/search/tags?start=1`;
  const names = await orError(async () => {
    const { scopes } = (await fetchJson(namesUrl)) as { scopes: { name: string; tags: string[] }[] };
    const found = scopes.filter(({ name }) => name !== 'intrinsic');
    return differenceOf(
      expectedNames(spans),
      found.flatMap(({ name, tags }) => tags.map((tag) => spellName(name, tag))),
    );
  });
  if (names !== undefined) report({ through: 'tags', question: namesUrl, difference: names });
  if (spans.length === 0) return;
  for (let i = 0; i < questions; i++) {
    const field = randomField(random, spans);
    if (
      'intrinsic' in field &&
      !['name', 'statusMessage', 'event:name', 'rootName', 'rootServiceName'].includes(field.intrinsic)
    )
      continue;
    const url = `http://127.0.0.1:${ports.tempo}/api/v2/search/tag/${encodeURIComponent(fieldText(field))}/values?start=1`;
    const difference = await orError(async () => {
      const { tagValues } = (await fetchJson(url)) as { tagValues: TagValue[] };
      // A span without a status message has an empty one, which isn't listed.
      const isListed = ({ value }: FieldValue & { value?: unknown }) =>
        value !== '' || !('intrinsic' in field && field.intrinsic === 'statusMessage');
      const expected = spans
        .filter(isInRange)
        .flatMap((span) => fieldValues(span, field).filter(isListed).flatMap(spellValue));
      return differenceOf([...new Set(expected)], tagValues.filter(isNoSecondZero).map(spellAnswer));
    });
    if (difference !== undefined)
      report({ through: 'tag values', question: `${fieldText(field)}\n    ${url}`, difference });
  }
}

/** The requests begin one second after 1970, and some spans have ended by then. */
const isInRange = ({ record }: SpanInTrace): boolean =>
  [record.startTimeUnixNano, record.endTimeUnixNano].some((ns) => ns >= 1_000_000_000n);

/** 0 and -0 are equal, so the list may have either or both. */
const isNoSecondZero = ({ value }: TagValue, _index: number, all: readonly TagValue[]) =>
  value !== '-0.0' || !all.some((other) => other.value === '0.0');

const spellName = (scope: string, tag: string) => `${scope} ${JSON.stringify(tag)}`;

function expectedNames(spans: readonly SpanInTrace[]): string[] {
  const names = new Set<string>();
  for (const { record, resource, scope } of spans) {
    const lists = {
      span: record.attributes,
      resource: resource.attributes,
      instrumentation: scope.attributes,
      event: record.events.flatMap(({ attributes }) => attributes),
      link: record.links.flatMap(({ attributes }) => attributes),
    };
    for (const place of attributeScopes)
      if (place !== 'any') for (const { key } of lists[place]) names.add(spellName(place, key));
  }
  return [...names];
}

/** Numbers are compared by value, not by how they are written. */
function spellValue(value: FieldValue): string[] {
  if (value.type === 'other') return [];
  if (value.type !== 'number') return [`${value.type} ${JSON.stringify(String(value.value))}`];
  return [typeof value.value === 'bigint' ? `int ${value.value}` : spellFloat(value.value)];
}

const spellFloat = (value: number) => `float ${value}`;

function spellAnswer({ type, value }: TagValue): string {
  if (type === 'int') return `int ${value}`;
  if (type === 'float')
    return spellFloat(Number(value.replace(/^(-?)inf(inity)?$/i, '$1Infinity').replace(/^-?nan$/i, 'NaN')));
  return `${type} ${JSON.stringify(value)}`;
}
