import { status } from '../pipelines/status-command.ts';
import { runOneOf } from '../program.ts';

export const run = (): Promise<void> => runOneOf([status]);
