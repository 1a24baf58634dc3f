import { importCommands } from '../import/commands.ts';
import { runOneOf } from '../program.ts';

await runOneOf(importCommands);
