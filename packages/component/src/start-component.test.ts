import { afterEach, describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { ComponentService, Delivery } from '@signaldb/proto/flowctl/component';
import { Field, Int64, Schema, tableFromArrays } from 'apache-arrow';
import { createClient } from 'nice-grpc';
import { bearer, openChannel } from './channel.ts';
import { type Component, type Message, RejectedError } from './component.ts';
import { eventOf, messagesOf } from './events.ts';
import { startComponent } from './start-component.ts';

const closers: (() => unknown)[] = [];
afterEach(() => Promise.all(closers.splice(0).map((close) => close())));

async function start(component: Component) {
  const { address, close } = await startComponent(component, { PORT: '127.0.0.1:0', COMPONENT_TOKEN: 'secret' });
  const channel = openChannel(address);
  closers.push(() => channel.close(), close);
  const deliver = (delivery: Partial<Delivery>, token = 'secret') =>
    createClient(ComponentService, channel).deliver(Delivery.fromPartial(delivery), { metadata: bearer(token) });
  return { address, deliver };
}

const rowsOf = (columns: Parameters<typeof tableFromArrays>[0]): Message => ({
  batch: tableFromArrays(columns).batches[0]!,
});
const ids = rowsOf({ id: Int32Array.of(1, 2) });

describe('a component', () => {
  it('delivers along the route, and answers with the output of the last one', async () => {
    const source = await start({
      type: 'source',
      read: ({ position }) => ({ messages: [ids], position: `${position}+` }),
    });
    const twice = await start({ type: 'processor', process: (message) => [message, message] });
    const ack = await source.deliver({ position: 'a', route: [twice.address, twice.address] });
    expect(ack).toMatchObject({ position: 'a+', hops: 2, end: false });
    expect(ack.events.flatMap(messagesOf).map(({ batch }) => [...batch!.getChild('id')!])).toEqual(
      Array(4).fill([1, 2]),
    );
  });

  it('tells apart why it does not acknowledge', async () => {
    const { deliver } = await start({
      type: 'sink',
      inputs: { 'arrow_data.ArrowBatch': new Schema([new Field('id', new Int64(), true)]), note: null },
      write({ payload }) {
        if (payload) throw payload.length > 0 ? new RejectedError('too long') : new Error('the disk is full');
      },
    });
    const note = (text: string, eventType = 'note') => ({ eventType, payload: Buffer.from(text) });
    const refusalOf = (message: Message, token?: string) =>
      deliver({ events: [eventOf(message)] }, token).then(
        () => undefined,
        ({ code, details }) => [code, details],
      );
    expect(await refusalOf(ids)).toBeUndefined();
    const cases: [Message, number, string][] = [
      [rowsOf({ id: Float64Array.of(0.5) }), Status.FAILED_PRECONDITION, 'column "id"'],
      [note('', 'other'), Status.FAILED_PRECONDITION, 'but gets other'],
      [note('garbage', 'arrow_data.ArrowBatch'), Status.INVALID_ARGUMENT, 'IPC stream'],
      [note('text'), Status.INVALID_ARGUMENT, 'too long'],
      [note(''), Status.UNKNOWN, 'the disk is full'],
    ];
    for (const [message, code, text] of cases)
      expect(await refusalOf(message)).toEqual([code, expect.stringContaining(text)]);
    expect((await refusalOf(ids, 'wrong'))?.[0]).toBe(Status.UNAUTHENTICATED);
  });
});
