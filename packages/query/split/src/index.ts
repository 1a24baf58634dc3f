export { type Answer, joinOutcomes } from './answer.ts';
export { splitOf } from './split-of.ts';
