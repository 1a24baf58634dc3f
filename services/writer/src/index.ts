export { type WriterConfig, writerConfig } from './config.ts';
export { createWriter, type Writer } from './create-writer.ts';
export { eraseCondition } from './maintenance/conditions/erase-condition.ts';
export { type EraseProgress, eraseFromTable } from './maintenance/erasure/erase.ts';
export { type EraseScope, type EraseSurvey, surveyForErasure } from './maintenance/erasure/erase-scope.ts';
export { maintainTables, type StepResult } from './maintenance/scheduling/manual.ts';
export { type MaintenanceStep, maintenanceSteps } from './maintenance/scheduling/steps.ts';
export { kindOf } from './retention-condition.ts';
