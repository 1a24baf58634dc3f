import { followPage } from '../manual/follow-page.ts';
import type { SuiteContext } from '../suite.ts';

/** Follows the page "Try it on a laptop" word for word. It needs curl, jq and the default ports. */
export const name = 'manual-laptop';

export function run(context: SuiteContext): Promise<void> {
  return followPage('docs/start/laptop.md', context);
}
