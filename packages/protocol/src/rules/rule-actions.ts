// The Flight actions of rules: what routers ask runners, and how runners write.
import { z } from 'zod';
import type { Action } from '../action.ts';
import type { ServiceEntry } from '../cluster/control-plane.ts';
import { answerMessage, bytesMessage, type Content, emptyRequest, fields, requestMessage } from '../message.ts';
import { count, tenantName } from '../values.ts';

/** A runner that evaluates rules registers with this metadata. Runners of earlier releases don't. */
export const ruleRunnerMetadata = { rules: '1' };
export const evaluatesRules = ({ role, metadata }: ServiceEntry): boolean => role === 'runner' && 'rules' in metadata;

const statesRequest = requestMessage('request for the state of rules', fields({ tenant: tenantName }));
const groupState = answerMessage(
  'state of a rule group',
  fields({
    /** See `ruleGroupId`. */
    id: z.string(),
    epoch: count,
    /** The interval with which the group runs, which may come from the runner's settings. */
    intervalMs: count,
    /** In the format of a checkpoint. */
    state: z.string(),
  }),
);
export type LiveRuleGroup = Content<typeof groupState>;

export const ruleStates: Action<Content<typeof statesRequest>, LiveRuleGroup> = {
  type: 'rule_states',
  description: 'lists the state of each rule group of a tenant that this runner evaluates',
  request: statesRequest,
  result: groupState,
};

const previewRequest = requestMessage(
  'preview of a rule',
  fields({ tenant: tenantName, definition: z.string(), startMs: count, endMs: count }),
);
export type RulePreviewRequest = Content<typeof previewRequest>;

/** Its result is the body of the HTTP response: see docs/process/rules.md. */
export const previewRule: Action<RulePreviewRequest, unknown> = {
  type: 'preview_rule',
  description: 'says when the first rule of a group would have fired',
  request: previewRequest,
  result: answerMessage('preview of a rule', z.unknown()),
};

/** The body is an uncompressed request of remote write 1.0, for the tenant in the call's header. */
export const writeSamples: Action<Uint8Array, object> = {
  type: 'write_samples',
  description: 'stores the results of rules',
  request: bytesMessage,
  result: emptyRequest,
};
