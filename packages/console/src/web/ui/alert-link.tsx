import { linkTo } from '../client/view.ts';
import type { RuleLanguage } from '../model/alerts/rule-expression.ts';
import { Icon } from './icon.tsx';

/** Leads from a chart to a new rule with its query. A narrow panel has only the icon. */
export function AlertLink(props: { language: RuleLanguage; query: string | undefined; isNarrow?: boolean }) {
  const { language, query, isNarrow } = props;
  if (!query) return null;
  return (
    <a
      class={`button ${isNarrow ? 'quiet' : ''}`}
      href={linkTo('alerts/new', { language, q: query })}
      title="Alert on this"
      aria-label="Alert on this"
    >
      <Icon name="bell" />
      {!isNarrow && 'Alert on this'}
    </a>
  );
}
