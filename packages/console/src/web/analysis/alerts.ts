import type { Labels } from '../model/series.ts';
import type { Source } from './source.ts';

interface AlertJson {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly state: 'pending' | 'firing';
  readonly activeAt: string;
  readonly value: string;
}

interface GroupJson {
  readonly name: string;
  readonly file: string;
  readonly source: string;
  readonly rules: readonly { name: string; query: string; lastError?: string; alerts?: readonly AlertJson[] }[];
}

/** Whether a label names the service. `job` has the service's namespace in front, if it has one. */
export const isOfService = ({ alertname: _, severity: __, ...labels }: Labels, service: string): boolean =>
  Object.values(labels).includes(service) || (labels.job ?? '').endsWith(`/${service}`);

/** The alerts that are active now, firing ones first, and the rules that fail. `page` are the parameters of a rule's page. */
export async function loadAlerts(source: Source, service?: string) {
  const { data } = await source.get<{ data: { groups: GroupJson[] } }>('prometheus/api/v1/rules', {});
  const rules = data.groups.flatMap((group) =>
    group.rules.map((rule, i) => {
      const twin = group.rules.slice(0, i).filter(({ name }) => name === rule.name).length || '';
      return {
        ...rule,
        page: { namespace: group.file, group: group.name, name: rule.name, source: group.source, twin },
      };
    }),
  );
  const alerts = rules
    .flatMap(({ alerts = [], name, query, page }) => alerts.map((alert) => ({ ...alert, name, query, page })))
    .filter(({ labels }) => service === undefined || isOfService(labels, service))
    .sort((a, b) => a.state.localeCompare(b.state) || b.activeAt.localeCompare(a.activeAt));
  return { alerts, failingRules: rules.filter(({ lastError }) => lastError) };
}
