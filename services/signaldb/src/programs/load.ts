import { load } from '../load-command.ts';
import { runOneOf } from '../program.ts';

await runOneOf([load]);
