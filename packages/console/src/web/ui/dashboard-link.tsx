import type { PanelContent } from '@signaldb/dashboards/edit';
import { mayEdit } from '../client/http.ts';
import { linkTo } from '../client/view.ts';
import { Icon } from './icon.tsx';

interface Props
  extends Pick<PanelContent, 'language'>,
    Partial<Pick<PanelContent, 'title' | 'type' | 'unit' | 'also'>> {
  readonly query: string | undefined;
}

/** Leads from a chart or a search to a new panel with its query. `type` and `unit` have Grafana's names. */
export function DashboardLink({ query, ...params }: Props) {
  if (!query || !mayEdit()) return null;
  const label = 'Add to dashboard';
  return (
    <a class="button quiet" href={linkTo('dashboards/add', { ...params, q: query })} title={label} aria-label={label}>
      <Icon name="addPanel" />
    </a>
  );
}
