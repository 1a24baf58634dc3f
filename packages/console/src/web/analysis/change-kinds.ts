// The measures that are watched for changes: what counts as a change of each, how much it weighs, and its description.
import { type Format, formatNumber, formatRate, formatSeconds, formatShare } from '../model/format.ts';
import type { ChangeRule } from './change-point.ts';

interface Kind {
  readonly rule: ChangeRule;
  /** How strongly a change points to a fault in the service itself. */
  readonly weight: number;
  readonly format: Format;
  title(change: { readonly parent?: string; readonly name?: string }): string;
}

const slower = { direction: 'up', scale: 'seconds', ratioMin: 1.5, offset: 0.001 } as const;
const more = { direction: 'up', scale: 'count', ratioMin: 2, offset: 0.01 } as const;
const fewer = { ...more, direction: 'down' } as const;

const kinds = {
  errors: {
    rule: { ...more, offset: 0.005, reportsNew: true },
    weight: 1,
    format: formatShare,
    title: () => 'Failed requests',
  },
  // It is never listed, but it explains why the spans and log lines of error handling have gone.
  recovery: { rule: fewer, weight: 0, format: formatShare, title: () => 'Failed requests' },
  errorLines: { rule: { ...more, reportsNew: true }, weight: 1, format: formatRate, title: () => 'Error log lines' },
  exceptions: {
    rule: { ...more, reportsNew: true },
    weight: 1,
    format: formatRate,
    title: ({ name }) => `Exception ${name}`,
  },
  ownTime: { rule: slower, weight: 1, format: formatSeconds, title: () => 'Own time' },
  transit: { rule: slower, weight: 1, format: formatSeconds, title: ({ parent }) => `Time in transit from ${parent}` },
  transitOut: { rule: slower, weight: 1, format: formatSeconds, title: ({ name }) => `Time in transit to ${name}` },
  duration: { rule: slower, weight: 0.25, format: formatSeconds, title: () => 'Mean duration' },
  skipped: {
    rule: { ...fewer, ratioMin: 1.5, offset: 0.05 },
    weight: 1,
    format: formatNumber,
    title: ({ parent, name }) => `Spans "${name}" in each "${parent}"`,
  },
  fewerLines: {
    rule: { ...fewer, ratioMin: 1.5, offset: 0.1 },
    weight: 0.5,
    format: formatNumber,
    title: () => 'Log lines per request',
  },
  fewerRequests: { rule: { ...fewer, offset: 0.1 }, weight: 0.25, format: formatRate, title: () => 'Requests' },
  moreRequests: { rule: { ...more, offset: 0.1 }, weight: 0.25, format: formatRate, title: () => 'Requests' },
} satisfies Record<string, Kind>;

export type ChangeKind = keyof typeof kinds;
export const changeKinds: Readonly<Record<ChangeKind, Kind>> = kinds;
