import { countAtEnd, countsAtStart, type Rule } from '../../client/rules.ts';
import { useAction } from '../../client/use-action.ts';
import { refresh } from '../../client/view.ts';
import { Button } from '../../ui/controls.tsx';
import { Notice } from '../../ui/states.tsx';

const namesMax = 5;

/** Offers to update those of some rules that count spans at their start. */
export function OutdatedRules({ rules }: { rules: readonly Rule[] }) {
  const { error, run } = useAction();
  const outdated = rules.filter(countsAtStart);
  if (outdated.length === 0) return null;
  const names = [...new Set(outdated.map(({ group }) => group.name))];
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
  return (
    <Notice tone={error ? 'bad' : 'warn'}>
      These rules count spans at their start, so they miss requests that hang: {names.slice(0, namesMax).join(', ')}
      {more}. {error?.message}{' '}
      <Button onClick={() => run(() => countAtEnd(outdated).then(refresh))}>Count spans at their end</Button>
    </Notice>
  );
}
