// What another dialect of Go's templates needs, such as that of alerting rules.
export { TemplateRunner } from './execute.ts';
export { builtIn } from './functions.ts';
export type { Template } from './nodes.ts';
export { parseTemplate } from './parse-template.ts';
export { printf } from './printf.ts';
export { textFunctions } from './text-functions.ts';
export { Time } from './time.ts';
export {
  type Context,
  define,
  Integer,
  LabelMap,
  TemplateFailure,
  type TemplateFunction,
  typeOf,
  type Value,
} from './value.ts';
