import { dashboard } from '../dashboard-command.ts';
import { dropCommands } from '../drop-commands.ts';
import { manageCommands } from '../pipelines/manage-commands.ts';
import { runOneOf } from '../program.ts';
import { queryCommands } from '../query-commands.ts';
import { usage } from '../usage-command.ts';

export const run = (): Promise<void> =>
  runOneOf([dashboard, usage, ...dropCommands, ...manageCommands, ...queryCommands]);
