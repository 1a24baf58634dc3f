import { erase } from '../erase-command.ts';
import { runOneOf } from '../program.ts';

export const run = (): Promise<void> => runOneOf([erase]);
