// Reads single settings from the configuration that Loki and Tempo serve.
import { parseDurationNs } from '@signaldb/query-kit/time';

/** The first value of a setting in YAML or JSON. The name must be unique in the configuration. */
export const settingIn = (config: string, name: string): string | undefined =>
  new RegExp(`\\b${name}"?: *"?([\\w.]+)`).exec(config)?.[1];

/** A duration such as `1m0s` or `30d`. 0 if it is absent or invalid. */
export const durationMsOf = (text = ''): number => Number((parseDurationNs(text) ?? 0n) / 1_000_000n);
