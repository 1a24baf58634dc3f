import {
  type Annotation,
  type Dashboard,
  interpolate,
  namesIn,
  requestsOf,
  type Scope,
  type Selection,
  stringOf,
  withValues,
} from '@signaldb/dashboards';
import { useState } from 'preact/hooks';
import { getJson } from '../../client/http.ts';
import { useLoad } from '../../client/use-load.ts';
import { view } from '../../client/view.ts';
import { Icon } from '../../ui/icon.tsx';
import { findMarks, type Mark } from './data/lookups.ts';
import type { useVariables } from './use-variables.ts';

const annotationsMax = 20;

/** As in Grafana, a dashboard shows the annotations that name it, even if its JSON doesn't ask for them. */
const ownAnnotations: Annotation = {
  ...{ name: 'Annotations', color: 'blue', isEnabled: true, isHidden: true, filter: {} },
  query: {
    refId: '',
    language: undefined,
    source: 'grafana',
    text: '',
    isHidden: true,
    path: [],
    textKey: '',
    target: {},
  },
  stored: { matchesAny: false, limit: 100 },
};

interface StoredAnnotation {
  readonly time: number;
  readonly timeEnd: number;
  readonly text: string;
  readonly tags: readonly string[];
  readonly panelId: number;
}

/** A tag with a variable stands for one tag for each of its values. */
function tagsFor(tag: string, scope: Scope): string[] {
  // With All, `values` may be a pattern.
  const choicesOf = (name: string) => (scope(name, '') as Selection | undefined)?.each ?? [];
  const [name] = namesIn(tag).toSorted((a, b) => choicesOf(b).length - choicesOf(a).length);
  const choices = name ? choicesOf(name) : [];
  const scopes = choices.length > 0 ? choices.map(({ value }) => withValues(scope, { [name!]: value })) : [scope];
  return scopes.map((one) => interpolate(tag, one, 'raw'));
}

async function findStored(annotation: Annotation, uid: string, scope: Scope, signal: AbortSignal): Promise<Mark[]> {
  const { tags, matchesAny, limit } = annotation.stored!;
  if (tags ? tags.length === 0 : !uid) return [];
  const groups = tags?.map((tag) => tagsFor(tag, scope)) ?? [];
  // The server can't select "this tag, and one of those", so the alternatives are checked here.
  const hasAlternatives = !matchesAny && groups.some(({ length }) => length > 1);
  const params = {
    ...{
      from: Math.max(0, Math.floor(view.range.fromMs)),
      to: Math.ceil(view.range.toMs),
      dashboardUID: tags ? '' : uid,
    },
    tags: groups.filter(({ length }) => matchesAny || length === 1).flat(),
    ...{ matchAny: String(matchesAny), limit: hasAlternatives ? 20_000 : limit },
  };
  const found = await getJson<StoredAnnotation[]>('api/annotations', params, signal);
  return found
    .filter((one) => !hasAlternatives || groups.every((group) => group.some((tag) => one.tags.includes(tag))))
    .slice(0, limit)
    .map((one) => ({
      ...{ annotation, fromMs: one.time, toMs: one.timeEnd, panelId: tags ? 0 : one.panelId },
      text: one.tags.length > 0 ? `${one.text} (${one.tags.join(', ')})` : one.text,
    }));
}

/** The marks of a dashboard's annotations, and the buttons that switch them. A button shows its query's failure. */
export function useAnnotations(dashboard: Dashboard, uid: string, variables: ReturnType<typeof useVariables>) {
  const { scope, selections = [] } = variables;
  const [switched, setSwitched] = useState<Readonly<Record<number, boolean>>>({});
  const hasOwn = dashboard.annotations.some(({ stored }) => stored && !stored.tags);
  const annotations = [...dashboard.annotations.slice(0, annotationsMax), ...(hasOwn ? [] : [ownAnnotations])];
  const isOn = (i: number) => switched[i] ?? annotations[i]!.isEnabled;

  async function find(annotation: Annotation, signal: AbortSignal): Promise<Mark[]> {
    if (annotation.stored) return findStored(annotation, uid, scope, signal);
    const interval = stringOf(annotation.query.target.step) || '1m';
    const panel = { type: '', queries: [annotation.query], interval, maxDataPoints: 1000 };
    const [request] = requestsOf(panel, { scope, selections, range: view.range, widthPixels: 0 });
    return request ? findMarks(annotation, request, signal) : [];
  }

  const { data = [] } = useLoad(
    (signal) => Promise.allSettled(annotations.map((annotation, i) => (isOn(i) ? find(annotation, signal) : []))),
    [switched, annotations, selections.map(({ chosen }) => chosen)],
    { after: variables },
  );
  const switches = annotations.map(({ name, isHidden }, i) => {
    const result = data[i];
    const failure: string | undefined = result?.status === 'rejected' ? result.reason.message : undefined;
    return (
      (!isHidden || failure) && (
        <button
          key={i}
          type="button"
          class="button quiet"
          title={failure}
          aria-pressed={isOn(i)}
          onClick={() => setSwitched({ ...switched, [i]: !isOn(i) })}
        >
          {failure && <Icon name="alert" />} {name || 'Annotations'}
        </button>
      )
    );
  });
  return { switches, marks: data.flatMap((result) => (result.status === 'fulfilled' ? result.value : [])) };
}
