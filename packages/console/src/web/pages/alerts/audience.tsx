// Says who is told of alerts, before any of them fires.
import { session } from '../../client/http.ts';
import { getReceivers } from '../../client/receivers.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo } from '../../client/view.ts';
import { matchersText, openMatchers } from '../../model/alerts/silences.ts';
import type { Labels } from '../../model/series.ts';
import { Notice } from '../../ui/states.tsx';

const useReceivers = () => useLoad(getReceivers, [], { isTimeless: true }).data;

const Nobody = ({ when }: { when: string }) => (
  <Notice>
    Nobody is notified when {when}.{' '}
    <a href={linkTo('alerts/receivers')}>{session?.account?.operator ? 'Add a receiver' : 'See the receivers'}</a>.
  </Notice>
);

/** Warns if the tenant has no receiver. */
export function NoReceivers() {
  const found = useReceivers();
  return found && found.receivers.length + found.configured.length === 0 ? <Nobody when="an alert fires" /> : null;
}

/** Names the receivers of a rule's alerts, as far as the rule's own labels decide that. */
export function Audience({ name, labels, owner }: { name: string; labels: Labels; owner: string | undefined }) {
  const found = useReceivers();
  if (!found) return null;
  const isForPeople = labels.severity !== 'none';
  const saved = found.receivers.flatMap((receiver) => {
    const isExplicit = receiver.matchers.some((one) => one.isEqual && ['alertname', 'severity'].includes(one.name));
    if (!isForPeople && !isExplicit) return [];
    const open = openMatchers(receiver.matchers, {
      ...labels,
      alertname: name,
      ...(owner && { signaldb_team: owner }),
    });
    if (!open || (owner && (receiver.owner ?? owner) !== owner)) return [];
    const conditions = [
      open.length > 0 && `has ${matchersText(open)}`,
      !owner && receiver.owner && `concerns ${receiver.owner}`,
    ];
    return [{ name: receiver.name, condition: conditions.filter(Boolean).join(' and ') }];
  });
  const configured = found.configured.filter((one) => isForPeople || one === 'Alertmanager');
  const all = [...configured.map((one) => ({ name: one, condition: '' })), ...saved];
  if (all.length === 0) return <Nobody when="this rule fires" />;
  const texts = all.map((one) => (one.condition ? `${one.name}, only if the alert ${one.condition}` : one.name));
  return <Notice tone={all.every(({ condition }) => condition) ? 'warn' : 'good'}>Notifies {texts.join('; ')}.</Notice>;
}
