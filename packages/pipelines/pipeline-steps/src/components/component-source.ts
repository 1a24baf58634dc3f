import { PermanentError, type Position, type Source, type StepContext, type StepSpec } from '@signaldb/pipeline';
import type { DeliveryAck } from '@signaldb/proto/flowctl/component';
import { pause } from '@signaldb/runtime/async';
import type { ComponentConfig } from './component-config.ts';
import { payloadBytes } from './event-codec.ts';
import type { RunningComponent } from './running-component.ts';

const idleMs = 200;
const roundMsMax = 1000;
const roundBytesMax = 16 << 20;

/** A request for the events after a position. `poll` can't wait for its answer, so the next round takes it. */
interface Fetch {
  readonly position: Position;
  readonly answer: Promise<DeliveryAck>;
  isSettled: boolean;
}

/** A user's component as a source. */
export function componentSource(
  step: StepSpec<ComponentConfig>,
  context: StepContext,
  component: RunningComponent,
): Source {
  let next: Fetch | undefined;
  let endPosition: Position | undefined;
  const stop = new AbortController();
  if (step.config.replayable && component.described.isSdk)
    context.fail(new PermanentError("a source of flowctl's Go SDK can't read a range again. Remove config.replayable"));

  const hasNews = (ack: DeliveryAck, position: Position) =>
    ack.events.length > 0 || ack.hops > 0 || ack.position !== position;

  async function ask(position: Position, until = ''): Promise<DeliveryAck> {
    const ack = await component.replicas.deliver(() => ({ events: [], position, until, route: component.route() }));
    if (ack.position.length > 1024) throw new PermanentError('its position has more than 1,024 characters. Shorten it');
    return ack;
  }

  /** Asks until there is news, or the source has ended. */
  function fetchAfter(position: Position): Fetch {
    const answer = (async () => {
      for (; ; await pause(idleMs, stop.signal)) {
        const ack = await ask(position);
        if (ack.end && !hasNews(ack, position)) endPosition = position;
        if (ack.end || hasNews(ack, position)) return ack;
      }
    })();
    const fetch: Fetch = { position, answer, isSettled: false };
    const settle = () => {
      fetch.isSettled = true;
      if (!stop.signal.aborted) context.wake();
    };
    answer.then(settle, settle);
    return fetch;
  }

  return {
    async poll(from = '') {
      if (endPosition === from) return 'ended';
      if (next?.position !== from) next = fetchAfter(from);
      return next.isSettled ? 'ready' : 'idle';
    },
    async read({ from = '', to, rowsMax }, emit) {
      const endMs = performance.now() + roundMsMax;
      let [position, rows, bytes] = [from, 0, 0];
      const fetched = next?.position === from && to === undefined ? next.answer : undefined;
      next = undefined;
      for (let ack = await (fetched ?? ask(position, to)); ; ack = await ask(position, to)) {
        await component.accept(ack, (batch) => {
          rows += batch.rows.numRows;
          return emit(batch);
        });
        bytes += payloadBytes(ack.events);
        const isDry = ack.end || !hasNews(ack, position);
        position = ack.position;
        if (ack.end) endPosition = position;
        const isFull = rows >= rowsMax || bytes >= roundBytesMax || performance.now() >= endMs;
        if (to === undefined ? isDry || isFull : position === to) return position;
        if (isDry) throw new PermanentError(`the source didn't reach the position "${to}" again. Reset the pipeline`);
      }
    },
    describe: async () => onlySchema(component.described.outputs),
    close() {
      stop.abort();
      return component.close();
    },
  };
}

/** The schema of a component's only event type, if it has one. */
export function onlySchema<Schema>(types: Readonly<Record<string, Schema | null>>): Schema | undefined {
  const [only, second] = Object.values(types);
  return second === undefined ? (only ?? undefined) : undefined;
}
