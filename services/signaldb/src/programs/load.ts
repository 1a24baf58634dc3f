import { load } from '../load-command.ts';
import { runOneOf } from '../program.ts';

export const run = (): Promise<void> => runOneOf([load]);
