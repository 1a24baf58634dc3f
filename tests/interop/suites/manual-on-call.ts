import { followPage } from '../manual/follow-page.ts';
import type { SuiteContext } from '../suite.ts';

/** Follows the page "Bring a team on call" word for word. It needs curl, jq and the default ports. */
export const name = 'manual-on-call';

export function run(context: SuiteContext): Promise<void> {
  return followPage('docs/start/on-call.md', context);
}
