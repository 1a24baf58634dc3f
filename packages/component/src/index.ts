export {
  type BatchMessage,
  type Call,
  type Component,
  type EventMessage,
  type EventTypes,
  type Message,
  type ProcessorComponent,
  type ReadRequest,
  type ReadResult,
  RejectedError,
  type SinkComponent,
  type SourceComponent,
} from './component.ts';
export { componentConfig, type Environment, type RunningComponent, startComponent } from './start-component.ts';
