import { runOneOf } from '../program.ts';
import { tableCommands } from '../table-commands.ts';

export const run = (): Promise<void> => runOneOf(tableCommands);
