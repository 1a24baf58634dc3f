export { type WriterConfig, writerConfig } from './config.ts';
export { createWriter, type Writer, type WriterDeps } from './create-writer.ts';
export {
  type MaintainOptions,
  type MaintenanceStep,
  maintainTables,
  maintenanceSteps,
  type StepResult,
} from './maintenance/by-hand.ts';
export { type EraseOptions, type EraseProgress, eraseFromTable } from './maintenance/erase.ts';
