// The part of the search that also runs in a browser.
export { fieldsOfLine, labelOfField, shadowedSuffix, withoutColors } from './line-fields.ts';
export { aliases, parseSearch, type Search, type Term } from './syntax.ts';
