import { linkTo } from '../client/view.ts';
import type { RuleLanguage } from '../model/alerts/rule-expression.ts';
import type { Measure } from '../model/alerts/rule-summary.ts';
import { Icon } from './icon.tsx';

/** Leads from a chart to a new rule with its query, its title and its unit. A narrow panel has only the icon. */
export function AlertLink(props: { language: RuleLanguage; query: string | undefined; isNarrow?: boolean } & Measure) {
  const { language, query, title, unit, isNarrow } = props;
  if (!query) return null;
  return (
    <a
      class={`button ${isNarrow ? 'quiet' : ''}`}
      href={linkTo('alerts/new', { language, q: query, title, unit })}
      title="Alert on this"
      aria-label="Alert on this"
    >
      <Icon name="bell" />
      {!isNarrow && 'Alert on this'}
    </a>
  );
}
