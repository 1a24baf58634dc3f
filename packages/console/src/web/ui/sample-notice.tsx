import type { Period } from '../analysis/samples.ts';
import { select } from '../client/view.ts';
import { formatSecond } from '../model/format.ts';
import { Button } from './controls.tsx';

const timeOf = (ms: number) => formatSecond(ms).slice(5);

/** Says that only some rows or periods were read, and sets the URL's `whole` to read all. Empty `periods` hide it. */
export const SampleNotice = ({ what, periods }: { what: string; periods?: readonly Period[] }) =>
  periods?.length === 0 ? null : (
    <div class="row wrap padded">
      <span class="muted">
        This is a sample: {what}
        {periods?.map(({ fromMs, toMs }) => ` from ${timeOf(fromMs)} to ${timeOf(toMs)}`).join(' and')}.
      </span>
      <Button onClick={() => select({ whole: 1 })}>Read the whole range</Button>
    </div>
  );
