import { importCommands } from '../import/commands.ts';
import { runOneOf } from '../program.ts';

export const run = (): Promise<void> => runOneOf(importCommands);
