// The panels that list dashboards and alerts.
import {
  BoundedRegExp,
  interpolate,
  type Json,
  numberOf,
  objectOf,
  type Scope,
  stringOf,
  stringsOf,
} from '@signaldb/dashboards';
import { type ListedDashboard, listDashboards } from '../../../client/dashboards.ts';
import { getRules } from '../../../client/rules.ts';
import { useLoad } from '../../../client/use-load.ts';
import { hasAllWords } from '../../../model/queries.ts';
import type { Labels } from '../../../model/series.ts';
import { uidsIn } from '../../../ui/favourites.tsx';
import { Loaded } from '../../../ui/states.tsx';
import { ruleLink, StateBadge } from '../../alerts/rule-parts.tsx';
import { type Link, writtenLinks } from '../data/links.ts';
import type { PanelProps } from './props.ts';

/** Links to the dashboards that have all `tags`. `keepTime` and `includeVars` apply to each. */
export const dashboardLinks = (all: readonly ListedDashboard[], options: Json, scope: Scope): Link[] =>
  all
    .filter(({ tags }) => stringsOf(options.tags).every((tag) => tags.includes(tag)))
    .flatMap(({ uid, title }) => writtenLinks([{ ...options, title, url: `/d/${uid}` }], scope));

/** Starred and recent dashboards come before those that the search finds. Its tags and folder apply only to it. */
function listedDashboards(all: readonly ListedDashboard[], options: Json, search: string): ListedDashboard[] {
  const { showStarred, showRecentlyViewed, showSearch = !showStarred && !showRecentlyViewed, folderUID } = options;
  const uids = [...(showStarred ? uidsIn('starred') : []), ...(showRecentlyViewed ? uidsIn('recent') : [])];
  const found = all.filter(
    ({ title, tags, folderUid }) =>
      showSearch &&
      hasAllWords(title, search) &&
      (!folderUID || folderUid === folderUID) &&
      stringsOf(options.tags).every((tag) => tags.includes(tag)),
  );
  return [...new Set([...uids.flatMap((uid) => all.find((one) => one.uid === uid) ?? []), ...found])];
}

export function DashboardList({ panel: { options }, look }: PanelProps) {
  const load = useLoad(listDashboards, [], { isTimeless: true });
  const search = interpolate(stringOf(options.query), look.scope, 'text');
  return (
    <Loaded load={load}>
      {(all) => {
        const links = dashboardLinks(listedDashboards(all, options, search), { ...options, tags: [] }, look.scope);
        if (links.length === 0) return <p class="board-note">No dashboards match</p>;
        return (
          <ul class="board-list">
            {links.slice(0, numberOf(options.maxItems ?? options.limit) ?? 10).map(({ title, href }) => (
              <li key={href}>
                <a class="clip" href={href}>
                  {title}
                </a>
              </li>
            ))}
          </ul>
        );
      }}
    </Loaded>
  );
}

/** Whether labels meet matchers such as `{job=~"a|b", severity="page"}`. */
const meets = (labels: Labels, matchers: string): boolean =>
  [...matchers.slice(0, 5000).matchAll(/(\w{1,100})\s*(=~?|![=~])\s*(?:"([^"]*)"|([^,}]*))/g)].every(
    ([, name, operator, quoted, bare]) => {
      const [value, wanted] = [String(labels[name!] ?? ''), quoted ?? bare!.trim()];
      return (
        (operator!.endsWith('~') ? new BoundedRegExp(`^(?:${wanted})$`).test(value) : value === wanted) !==
        operator!.startsWith('!')
      );
    },
  );

export function AlertList({ panel: { options }, look }: PanelProps) {
  const [name, matchers] = [options.alertName, options.alertInstanceLabelFilter].map((text) =>
    interpolate(stringOf(text), look.scope, 'regex'),
  );
  const { firing = true, pending = true, normal = false, error = false } = objectOf(options.stateFilter);
  const wanted: Json = { firing, pending, inactive: normal };
  const load = useLoad(
    async (signal) =>
      (await getRules({ type: 'alert' }, signal)).rules.filter(
        (rule) =>
          (wanted[rule.state ?? ''] || (error && rule.health === 'err')) &&
          hasAllWords(rule.name, name!) &&
          (rule.alerts?.length ? rule.alerts : [rule]).some(({ labels }) => meets(labels ?? {}, matchers!)),
      ),
    [name, matchers, wanted, error],
  );
  const urgency = (state = '') => (options.sortOrder === 3 ? ['pending', 'firing'].indexOf(state) : 0);
  load.data?.sort(
    (a, b) => urgency(b.state) - urgency(a.state) || a.name.localeCompare(b.name) * (options.sortOrder === 2 ? -1 : 1),
  );
  return (
    <Loaded load={load}>
      {(rules) =>
        rules.length === 0 ? (
          <p class="board-note">No alerts match</p>
        ) : (
          <ul class="board-list">
            {rules.slice(0, numberOf(options.maxItems) ?? 20).map((rule) => (
              <li key={ruleLink(rule)}>
                <StateBadge state={rule.state} />{' '}
                <a class="clip" href={ruleLink(rule)}>
                  {rule.name}
                </a>
              </li>
            ))}
          </ul>
        )
      }
    </Loaded>
  );
}
