// docs/run/drop-rules.md
import { getJson } from './http.ts';

/** It has only the required fields if it may name another team's rows. */
export interface DropRule {
  readonly id: string;
  readonly signal: string;
  readonly percent: number;
  readonly startsAtMs: number;
  readonly endsAtMs: number;
  readonly isActive: boolean;
  readonly selector?: string;
  readonly createdBy?: string;
  readonly comment?: string;
  readonly droppedRows?: number;
}

export const getDropRules = (signal: AbortSignal, params: { counts?: 'true' } = {}) =>
  getJson<{ rules: DropRule[]; warnings: string[] }>('api/drop-rules', params, signal);
