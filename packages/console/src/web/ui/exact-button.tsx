import { select } from '../client/view.ts';

/** Says that percentiles are estimated, and loads the exact ones. */
export const ExactButton = () => (
  <button
    type="button"
    class="button"
    title="These percentiles are estimated from a histogram. Exact ones take longer."
    onClick={() => select({ exact: 1 })}
  >
    Make exact
  </button>
);
