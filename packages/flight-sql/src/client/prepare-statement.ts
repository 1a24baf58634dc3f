import {
  type CallOptions,
  decodeSchemaBytes,
  type FlightAction,
  type FlightClient,
  remainingOptions,
} from '@signaldb/flight';
import { DoPutPreparedStatementResult, DoPutUpdateResult } from '@signaldb/proto/arrow/flight/protocol/sql/flight_sql';
import type { RecordBatch } from 'apache-arrow';
import { decodeAs, encodeCommand } from '../wire/command.ts';
import type { PreparedStatement } from './client.ts';
import { type FetchSettings, fetchQuery } from './fetch-query.ts';
import { firstResult, requiredResult } from './first-result.ts';

/** Prepares an SQL statement or a Substrait plan with an action. */
export async function prepareStatement(
  client: FlightClient,
  settings: FetchSettings,
  action: FlightAction,
  options: CallOptions | undefined,
): Promise<PreparedStatement> {
  const answer = decodeAs(
    'ActionCreatePreparedStatementResult',
    await requiredResult(client.doAction(action, options)),
  );
  const schemaOf = (bytes: Uint8Array) => (bytes.length > 0 ? decodeSchemaBytes(bytes) : undefined);
  const { preparedStatementHandle } = answer;
  return {
    schema: schemaOf(answer.datasetSchema),
    parameters: schemaOf(answer.parameterSchema),
    query: async (parameters, callOptions = {}) => {
      const remaining = remainingOptions(callOptions);
      const handle = parameters
        ? await bind(client, preparedStatementHandle, parameters, remaining())
        : preparedStatementHandle;
      const command = encodeCommand('CommandPreparedStatementQuery', { preparedStatementHandle: handle });
      const info = await client.getFlightInfo({ command }, remaining());
      return fetchQuery(client, settings, info, remaining());
    },
    update: async (parameters, callOptions) => {
      const command = encodeCommand('CommandPreparedStatementUpdate', { preparedStatementHandle });
      const result = await requiredResult(client.doPut(messages(command, parameters), callOptions));
      return Number(DoPutUpdateResult.decode(result).recordCount);
    },
    close: async (callOptions) => {
      const body = encodeCommand('ActionClosePreparedStatementRequest', { preparedStatementHandle });
      for await (const _ of client.doAction({ type: 'ClosePreparedStatement', body }, callOptions));
    },
  };
}

/**
 * Binds parameters and returns the handle to use from now on. A server without state returns a new handle that contains
 * the parameters.
 */
async function bind(
  client: FlightClient,
  handle: Buffer,
  parameters: RecordBatch,
  options: CallOptions | undefined,
): Promise<Buffer> {
  const command = encodeCommand('CommandPreparedStatementQuery', { preparedStatementHandle: handle });
  const result = await firstResult(client.doPut(messages(command, parameters), options));
  return (result && DoPutPreparedStatementResult.decode(result).preparedStatementHandle) ?? handle;
}

async function* messages(command: Uint8Array, batch: RecordBatch | undefined) {
  yield batch ? { descriptor: { command }, batch } : { descriptor: { command } };
}
