import { followPage } from '../manual/follow-page.ts';
import type { SuiteContext } from '../suite.ts';

/** Follows the page "Back up and restore" word for word. It needs curl, jq and the default ports. */
export const name = 'manual-backup';

export function run(context: SuiteContext): Promise<void> {
  return followPage('docs/start/backup.md', context);
}
