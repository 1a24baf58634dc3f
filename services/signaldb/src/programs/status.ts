import { status } from '../pipelines/status-command.ts';
import { runOneOf } from '../program.ts';

await runOneOf([status]);
