// The tree of a template in Go's syntax (https://pkg.go.dev/text/template).
import type { TemplateFunction, Value } from './value.ts';

/** The part of the template that a node came from, for error messages. */
export interface Place {
  readonly at: number;
  readonly source: string;
}

/** An argument of a command. `fields` are the names after it, as in `$user.address.city`. */
export type Operand = Place & { readonly fields: readonly string[] } & (
    | { readonly type: 'constant'; readonly value: Value }
    | { readonly type: 'dot' }
    | { readonly type: 'variable' | 'function'; readonly name: string }
    | { readonly type: 'pipeline'; readonly pipeline: Pipeline }
  );

/** A value, or a function with its arguments. */
export interface Command extends Place {
  readonly operands: readonly Operand[];
}

/** Commands joined by `|`. The result is stored in `variables`, which are new unless `assigns` is set. */
export interface Pipeline {
  readonly variables: readonly string[];
  readonly assigns: boolean;
  readonly commands: readonly Command[];
}

export interface Branch {
  readonly type: 'if' | 'with' | 'range';
  readonly pipeline: Pipeline;
  readonly body: readonly Node[];
  readonly otherwise: readonly Node[];
}

export type Node =
  | { readonly type: 'text'; readonly text: string }
  | { readonly type: 'action'; readonly pipeline: Pipeline }
  | Branch
  | { readonly type: 'break' | 'continue' }
  | (Place & { readonly type: 'template'; readonly name: string; readonly pipeline: Pipeline | undefined });

/** A parsed template. */
export interface Template {
  /** Error messages begin with it. */
  readonly name: string;
  readonly source: string;
  readonly nodes: readonly Node[];
  readonly definitions: ReadonlyMap<string, readonly Node[]>;
  readonly functions: ReadonlyMap<string, TemplateFunction>;
  /** The labels that it may read. Undefined if it may read all. */
  readonly labels: ReadonlySet<string> | undefined;
  /** Whether it may read the line or its time. */
  readonly readsLine: boolean;
}
