export { querierConfig } from './config.ts';
export { createQuerier } from './create-querier.ts';
