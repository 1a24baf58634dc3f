// Requests of OTLP in JSON, for tests.

type Attributes = Readonly<Record<string, string | object>>;

/** A data point. Its other fields are OTLP's. */
export interface TestPoint {
  readonly timeMs: number;
  readonly startMs?: number;
  readonly attributes?: Attributes;
  readonly [field: string]: unknown;
}

/** A text, or a value in OTLP's JSON, for each key. */
export const keyValues = (attributes: Attributes = {}) =>
  Object.entries(attributes).map(([key, value]) => ({
    key,
    value: typeof value === 'string' ? { stringValue: value } : value,
  }));

export const nanoseconds = (timeMs: number): string => String(BigInt(timeMs) * 1_000_000n);

const kinds = {
  gauge: ['gauge', {}],
  counter: ['sum', { aggregationTemporality: 2, isMonotonic: true }],
  upDown: ['sum', { aggregationTemporality: 2 }],
  deltaCounter: ['sum', { aggregationTemporality: 1, isMonotonic: true }],
  histogram: ['histogram', { aggregationTemporality: 2 }],
  deltaHistogram: ['histogram', { aggregationTemporality: 1 }],
  exponential: ['exponentialHistogram', { aggregationTemporality: 2 }],
  deltaExponential: ['exponentialHistogram', { aggregationTemporality: 1 }],
  summary: ['summary', {}],
} as const;

export function otlpMetric(
  kind: keyof typeof kinds,
  about: string | { readonly name: string; readonly unit?: string; readonly description?: string },
  points: readonly TestPoint[],
): object {
  const [field, settings] = kinds[kind];
  const dataPoints = points.map(({ timeMs, startMs, attributes, ...others }) => ({
    timeUnixNano: nanoseconds(timeMs),
    ...(startMs !== undefined && { startTimeUnixNano: nanoseconds(startMs) }),
    attributes: keyValues(attributes),
    ...others,
  }));
  return { ...(typeof about === 'string' ? { name: about } : about), [field]: { ...settings, dataPoints } };
}

/** A request with the metrics of one resource. */
export const otlpRequest = (resource: Attributes, ...metrics: object[]) => ({
  resourceMetrics: [{ resource: { attributes: keyValues(resource) }, scopeMetrics: [{ metrics }] }],
});

/** The same request from an instrumentation scope. */
export const inScope = (name: string, { resourceMetrics }: ReturnType<typeof otlpRequest>) => ({
  resourceMetrics: resourceMetrics.map(({ resource, scopeMetrics }) => ({
    resource,
    scopeMetrics: scopeMetrics.map(({ metrics }) => ({ scope: { name }, metrics })),
  })),
});
