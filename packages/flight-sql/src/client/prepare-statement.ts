import {
  type CallOptions,
  decodeSchemaBytes,
  type FlightAction,
  type FlightClient,
  type FlightMessage,
  remainingOptions,
} from '@signaldb/flight';
import { DoPutPreparedStatementResult, DoPutUpdateResult } from '@signaldb/proto/arrow/flight/protocol/sql/flight_sql';
import type { RecordBatch } from 'apache-arrow';
import { decodeAs, encodeCommand } from '../wire/command.ts';
import type { PreparedStatement } from './client.ts';
import { type FetchSettings, runQuery } from './fetch-query.ts';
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
      return runQuery(client, settings, command, remaining());
    },
    update: async (parameters, callOptions) => {
      const command = encodeCommand('CommandPreparedStatementUpdate', { preparedStatementHandle });
      return updatedRows(client, commandMessages(command, parameters), callOptions);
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
  const result = await firstResult(client.doPut(commandMessages(command, parameters), options));
  return (result && DoPutPreparedStatementResult.decode(result).preparedStatementHandle) ?? handle;
}

/** Makes a DoPut that changes rows. Returns their number, or -1 if unknown. */
export async function updatedRows(client: FlightClient, messages: AsyncIterable<FlightMessage>, options?: CallOptions) {
  return Number(DoPutUpdateResult.decode(await requiredResult(client.doPut(messages, options))).recordCount);
}

export async function* commandMessages(command: Uint8Array, batch?: RecordBatch): AsyncGenerator<FlightMessage> {
  yield batch ? { descriptor: { command }, batch } : { descriptor: { command } };
}
