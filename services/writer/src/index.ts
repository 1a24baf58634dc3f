export { type WriterConfig, writerConfig } from './config.ts';
export { createWriter, type Writer } from './create-writer.ts';
export { type MaintenanceStep, maintainTables, maintenanceSteps, type StepResult } from './maintenance/by-hand.ts';
export { type EraseProgress, eraseFromTable } from './maintenance/erase.ts';
