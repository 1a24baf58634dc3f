import type { LocalQuerier, MetricTicket } from '@signaldb/protocol';
import { Execution, type ExecutionOptions, limitOf } from './execution.ts';
import type { FlightServiceOptions } from './flight-service.ts';

/** What routers and runners of the same process call for queries of metrics. */
export function createLocalQuerier(
  options: ExecutionOptions & Pick<FlightServiceOptions, 'config' | 'answer'>,
): LocalQuerier {
  const ownLimit = limitOf(options.config, 'queryTimeoutMs');
  async function runToEnd(execution: Execution, ticket: MetricTicket) {
    using _ = execution;
    try {
      const batches = await execution.compute((run) => options.answer(ticket, { ...run, isLocal: true }));
      execution.succeed();
      return { batches, outcome: execution.run.outcome.summary };
    } catch (error) {
      throw execution.fail(error);
    }
  }
  return {
    answer: (ticket, { signal, timeoutMs, tooLong: message }) =>
      new Promise((resolve, reject) => {
        const limit = timeoutMs <= ownLimit.ms ? { ms: timeoutMs, message } : ownLimit;
        const execution = new Execution(options, ticket, signal, limit);
        execution.onStop = () => reject(execution.fail());
        runToEnd(execution, ticket).then(resolve, reject);
      }),
  };
}
