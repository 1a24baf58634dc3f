import { z } from 'zod';
import type { ToolCall } from './tool-call.ts';

export interface Tool {
  readonly name: string;
  readonly description: string;
  readonly inputSchema: z.ZodObject;
  run(call: ToolCall, input: Record<string, unknown>): Promise<object>;
}

/** The inputs of a tool that reads a time range. */
export const rangeInputs = {
  from: z.string().optional().describe('now-15m, now-6h, now-7d, RFC 3339, or Unix time. Default: now-1h'),
  to: z.string().optional().describe('Like from. Default: now'),
};

export const limitInput = (fallback: number, max: number) => z.number().int().min(1).max(max).default(fallback);

/** Unknown inputs are rejected, so that a guessed one, such as `start`, doesn't silently give another result. */
export function defineTool<Shape extends z.ZodRawShape>(
  name: string,
  description: string,
  inputs: Shape,
  run: (call: ToolCall, input: z.output<z.ZodObject<Shape>>) => Promise<object>,
): Tool {
  return { name, description, inputSchema: z.strictObject(inputs), run: run as Tool['run'] };
}
