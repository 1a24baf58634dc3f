import { loadFilterValues } from '../../analysis/service-filter.ts';
import { wholeSourceOf } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param } from '../../client/view.ts';
import { Select } from '../../ui/controls.tsx';

const labels = { environment: 'Environment', namespace: 'Namespace' };

/** Chooses an environment and a namespace. Each is offered if there is a choice, or if the URL has one. */
export function FilterPicker() {
  // It starts after the page's main query, because counts over long ranges run one at a time.
  const values = useLoad((signal) => Promise.resolve(wholeSourceOf(signal)).then(loadFilterValues), []).data;
  const offered = (['environment', 'namespace'] as const).filter((part) => param(part) || values?.[part][1]);
  if (offered.length === 0) return null;
  return (
    <div class="row wrap">
      {offered.map((part) => (
        <Select
          key={part}
          label={labels[part]}
          value={param(part)}
          options={[['', `All ${part}s`], ...(values?.[part] ?? [])]}
          onChange={(value) => change({ [part]: value })}
        />
      ))}
    </div>
  );
}
