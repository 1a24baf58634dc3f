import { errorColor } from '../model/series.ts';

/** From the most to the least severe. */
export const levelColors = new Map([
  ['fatal', '#b5359c'],
  ['critical', '#b5359c'],
  ['error', errorColor],
  ['warn', '#e0a00b'],
  ['info', '#6470f3'],
  ['debug', '#12a594'],
  ['trace', '#1a9be0'],
  ['unknown', '#7c8aa5'],
]);

export const Level = ({ name }: { name: string }) => (
  <span class={`level clip ${levelColors.has(name) ? name : ''}`}>{name === 'unknown' ? '–' : name}</span>
);
