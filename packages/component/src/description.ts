import { decodeSchemaBytes, encodeSchemaBytes } from '@signaldb/flight';
import { ServiceInfo, ServiceType } from '@signaldb/proto/flowctl/arrow';
import { readingProblem } from '@signaldb/schema';
import type { Schema } from 'apache-arrow';
import type { Component, EventTypes } from './component.ts';

const serviceTypes = {
  source: ServiceType.SERVICE_TYPE_SOURCE,
  processor: ServiceType.SERVICE_TYPE_PROCESSOR,
  sink: ServiceType.SERVICE_TYPE_SINK,
};

/** What a component registers. For an event type that it both reads and sends, that is the schema that it reads. */
export function describe(component: Component, serviceId: string): ServiceInfo {
  const inputs = component.type === 'source' ? {} : (component.inputs ?? {});
  const outputs = component.type === 'sink' ? {} : (component.outputs ?? {});
  return ServiceInfo.fromPartial({
    serviceId,
    serviceType: serviceTypes[component.type],
    inputEventTypes: Object.keys(inputs),
    outputEventTypes: Object.keys(outputs),
    metadata: { data_format: 'apache_arrow', schema_evolution: component.schemaEvolution ?? 'none' },
    supportedSchemas: Object.entries({ ...outputs, ...inputs }).flatMap(([eventType, schema]) =>
      schema
        ? [{ eventType, schemaFormat: 'arrow_ipc', schemaDefinition: Buffer.from(encodeSchemaBytes(schema)) }]
        : [],
    ),
  });
}

/** The event types that a description names, with their schemas. @throws IpcError for a damaged schema */
export function eventTypesOf(info: ServiceInfo): { readonly inputs: EventTypes; readonly outputs: EventTypes } {
  const schemaOf = (eventType: string): Schema | null => {
    const found = info.supportedSchemas.find(
      (schema) => schema.eventType === eventType && schema.schemaFormat === 'arrow_ipc',
    );
    return found ? decodeSchemaBytes(new Uint8Array(found.schemaDefinition)) : null;
  };
  const isInput = (eventType: string) => info.inputEventTypes.includes(eventType);
  return {
    inputs: Object.fromEntries(info.inputEventTypes.map((type) => [type, schemaOf(type)])),
    outputs: Object.fromEntries(info.outputEventTypes.map((type) => [type, isInput(type) ? null : schemaOf(type)])),
  };
}

/** Says why a component with these inputs can't read data of an event type and schema. Undefined if it can. */
export function inputProblem(inputs: EventTypes, eventType: string, sent?: Schema | null): string | undefined {
  const types = Object.keys(inputs);
  if (types.length === 0) return undefined;
  if (!types.includes(eventType))
    return `it reads ${types.join(', ')}, but gets ${eventType}. Select its input with input_event_types`;
  const read = inputs[eventType];
  const problem = read && sent && readingProblem({ sent, read });
  return problem ? `it can't read the schema of ${eventType}: ${problem}` : undefined;
}
