// Traces as plain objects. The reference interpreter works on them, and tests of other packages convert them to rows.

/**
 * The value of an attribute. Integers are `bigint`. Values that can't be compared (bytes, maps, empty values) are an
 * empty array: the attribute exists but equals nothing.
 */
export type AttributeValue = AttributeScalar | readonly AttributeScalar[];
export type AttributeScalar = string | bigint | number | boolean;
export type Attributes = Readonly<Record<string, AttributeValue>>;

export interface PlainSpan {
  /**
   * 16 digits in lower case. If several spans have the same id, they have the same relations to other spans, and none
   * to each other.
   */
  readonly spanId: string;
  /** Absent for a root. The parent may be missing, and a span may name itself or form a cycle with others. */
  readonly parentSpanId?: string;
  readonly name: string;
  /** OTLP's numbers. */
  readonly kind: number;
  readonly status: number;
  /** Empty if there is none. */
  readonly statusMessage: string;
  readonly startNs: bigint;
  /** Negative if the clocks of the span's sender were wrong. */
  readonly durationNs: bigint;
  readonly attributes: Attributes;
  readonly resource: Attributes;
  readonly scope: { readonly name: string; readonly version: string; readonly attributes: Attributes };
  readonly events: readonly { readonly name: string; readonly timeNs: bigint; readonly attributes: Attributes }[];
  readonly links: readonly { readonly traceId: string; readonly spanId: string; readonly attributes: Attributes }[];
}

export interface PlainTrace {
  /** 32 digits, lower case. */
  readonly traceId: string;
  /** The order doesn't affect any result. */
  readonly spans: readonly PlainSpan[];
}
