export { parseAccessSelector } from './selector.ts';
