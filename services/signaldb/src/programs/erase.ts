import { erase } from '../erase-command.ts';
import { runOneOf } from '../program.ts';

await runOneOf([erase]);
