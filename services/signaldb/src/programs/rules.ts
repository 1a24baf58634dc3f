import { runOneOf } from '../program.ts';
import { ruleFileCommands } from '../rules/file-commands.ts';
import { ruleServerCommands } from '../rules/server-commands.ts';

export const run = (): Promise<void> => runOneOf([...ruleFileCommands, ...ruleServerCommands]);
