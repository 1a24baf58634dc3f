import { behindInAnyTable } from '@signaldb/protocol';
import { type FlowState, type LogRecord, type NamespaceRecord, noCopies } from './state.ts';

/**
 * Users choose the names, and `__proto__` may be one of them. So maps are written as lists of entries and never as
 * objects.
 */
export function stateToJson(state: FlowState): string {
  return JSON.stringify({
    ...state,
    services: [...state.services],
    logs: [...state.logs],
    schemas: [...state.schemas],
    runs: [...state.runs],
    // Versions without pipelines, rules or dashboards reject a snapshot with their field.
    pipelines: state.pipelines.size > 0 ? [...state.pipelines] : undefined,
    ruleGroups: state.ruleGroups.size > 0 ? [...state.ruleGroups] : undefined,
    dashboards: state.dashboards.size > 0 ? [...state.dashboards] : undefined,
    dashboardLibraries: state.dashboardLibraries.size > 0 ? [...state.dashboardLibraries] : undefined,
    documents: state.documents.size > 0 ? [...state.documents] : undefined,
    namespaces: [...state.namespaces].map(([name, { properties, tables }]) => [name, [...properties], [...tables]]),
  });
}

/** Default values of the fields that a WAL's record lacks in snapshots of older versions. */
const olderLog = { behind: behindInAnyTable, writerHasRows: true, reservedLsn: 0, ...noCopies };

export function stateFromJson(text: string): FlowState {
  const json = JSON.parse(text);
  const namespaces = json.namespaces as [string, [string, string][], [string, string][]][];
  return {
    ...json,
    services: new Map(json.services),
    logs: new Map((json.logs as [string, LogRecord][]).map(([id, log]) => [id, { ...olderLog, ...log }])),
    schemas: new Map(json.schemas),
    runs: new Map(json.runs),
    pipelines: new Map(json.pipelines),
    ruleGroups: new Map(json.ruleGroups),
    dashboards: new Map(json.dashboards),
    dashboardLibraries: new Map(json.dashboardLibraries),
    documents: new Map(json.documents),
    namespaces: new Map(
      namespaces.map(([name, properties, tables]): [string, NamespaceRecord] => [
        name,
        { properties: new Map(properties), tables: new Map(tables) },
      ]),
    ),
  };
}
