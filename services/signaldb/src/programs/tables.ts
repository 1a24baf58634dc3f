import { runOneOf } from '../program.ts';
import { tableCommands } from '../table-commands.ts';

await runOneOf(tableCommands);
