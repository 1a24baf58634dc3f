// The measures that are watched for changes: what counts as a change of each, how much it weighs, and its description.
import { type Format, formatNumber, formatRate, formatSeconds, formatShare } from '../../model/format.ts';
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
const failures = { ...more, offset: 0.005, reportsNew: true } as const;

const kinds = {
  errors: {
    rule: failures,
    weight: 1,
    format: formatShare,
    title: () => 'Failed requests',
  },
  // It is never listed, but it explains why the spans and log lines of error handling have gone.
  recovery: { rule: fewer, weight: 0, format: formatShare, title: () => 'Failed requests' },
  // These are never listed either. They are reasons to read the calls by dependency.
  moreFailedCalls: { rule: { ...failures, offset: 0.001 }, weight: 0, format: formatRate, title: () => 'Failed calls' },
  longerCalls: { rule: { ...slower, ratioMin: 1.2 }, weight: 0, format: formatSeconds, title: () => 'Time in calls' },
  // Some requests are always invalid, so a few are no change.
  rejected: { rule: { ...more, offset: 0.02 }, weight: 1, format: formatShare, title: () => 'Rejected requests' },
  // These name what has failed, so they come before the errors that follow from them.
  failedCalls: {
    rule: failures,
    weight: 1.25,
    format: formatShare,
    title: ({ parent }) => `Failed calls from ${parent}`,
  },
  failedCallsOut: {
    rule: failures,
    weight: 1.25,
    format: formatShare,
    title: ({ name }) => (name ? `Failed calls to ${name}` : 'Failed calls'),
  },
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
  slowCalls: {
    rule: { ...slower, offset: 0.002 },
    weight: 1,
    format: formatSeconds,
    title: ({ name }) => `Duration of calls to ${name}`,
  },
  queueWait: {
    rule: { ...slower, ratioMin: 3, offset: 0.2 },
    weight: 1,
    format: formatSeconds,
    title: ({ name }) => (name ? `Wait in the queue ${name}` : 'Wait in its queue'),
  },
  duration: { rule: slower, weight: 0.25, format: formatSeconds, title: () => 'Mean duration' },
  skipped: {
    rule: { ...fewer, ratioMin: 1.5, offset: 0.05 },
    weight: 1,
    format: formatNumber,
    title: ({ parent, name }) => `Spans "${name}" in each "${parent}"`,
  },
  repeated: {
    rule: { ...more, ratioMin: 2.5, offset: 1 },
    weight: 0.75,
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
  quieter: { rule: { ...fewer, offset: 0.1 }, weight: 0.25, format: formatRate, title: () => 'Log lines' },
  louder: { rule: { ...more, offset: 0.1 }, weight: 0.25, format: formatRate, title: () => 'Log lines' },
} satisfies Record<string, Kind>;

export type ChangeKind = keyof typeof kinds;
export const changeKinds: Readonly<Record<ChangeKind, Kind>> = kinds;
