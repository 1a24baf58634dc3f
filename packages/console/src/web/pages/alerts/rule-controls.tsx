import { isManaged, type Rule, updateRule } from '../../client/rules.ts';
import { refresh } from '../../client/view.ts';
import { Button } from '../../ui/controls.tsx';
import { OwnerBadge, OwnerSelect } from '../../ui/owner-select.tsx';

/** Shows or changes the owner of a rule's group, and pauses the rule. */
export function RuleControls({ rule, onError }: { rule: Rule; onError(message: string): void }) {
  const { name, group, isPaused } = rule;
  if (!isManaged(rule)) return <OwnerBadge owner={group.owner} />;
  const update = (change: Parameters<typeof updateRule>[1]): void =>
    void updateRule(rule, change).then(refresh, ({ message }: Error) => onError(message));
  return (
    <>
      <OwnerSelect
        isStored
        label="Owner of the group"
        value={group.owner ?? ''}
        onChange={(owner) => update({ owner })}
      />
      {rule.type === 'alerting' && (
        <Button onClick={() => update(isPaused ? { resume: name } : { pause: name })}>
          {isPaused ? 'Resume' : 'Pause'}
        </Button>
      )}
    </>
  );
}
