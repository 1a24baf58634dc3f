// A member of @signaldb/raft that stores texts by their keys. It takes them over gRPC, as etcd does, and on streams.
import { addFlightService } from '@signaldb/flight';
import { createGrpcServer } from '@signaldb/grpc';
import { createArrowFlightTransport, createClientService, createRaftServer, type StateMachine } from '@signaldb/raft';
import { keyOfPut } from './put-message.ts';

class KeyValues implements StateMachine<void> {
  /** The last command for each key. */
  #puts = new Map<string, Uint8Array>();

  apply(command: Uint8Array): void {
    this.#puts.set(keyOfPut(command), command);
  }

  /** Each command follows its length. JSON would stop the member for a second per 100 MB. */
  snapshot(): Uint8Array {
    const lengthOf = ({ length }: Uint8Array) => new Uint8Array(Uint32Array.of(length).buffer);
    return Buffer.concat([...this.#puts.values()].flatMap((put) => [lengthOf(put), put]));
  }

  restore(data: Uint8Array): void {
    const view = new DataView(data.buffer, data.byteOffset);
    this.#puts = new Map();
    for (let at = 0, end = 0; at < data.length; at = end) {
      end = at + 4 + view.getUint32(at, true);
      this.apply(data.subarray(at + 4, end));
    }
  }
}

const [name, endpoints, dir] = process.argv.slice(2) as [string, string, string];
const node_endpoints = JSON.parse(endpoints) as Record<string, string>;
const raft = await createRaftServer({
  config: { cluster_id: 'bench', node_id: name, node_endpoints, data_dir: dir },
  machine: new KeyValues(),
  transport: createArrowFlightTransport(node_endpoints[name]!),
  onFatal: (error) => {
    throw error;
  },
  onStatus: ({ role }) => process.send?.({ isLeader: role === 'leader' }),
});

const bytes = { requestDeserialize: (body: Buffer) => body, responseSerialize: (body: Buffer) => body };
const server = createGrpcServer();
server.addService(
  { put: { path: '/bench.KeyValues/Put', requestStream: false, responseStream: false, ...bytes } },
  {
    put: async (body: Buffer) => {
      await raft.propose(body);
      return Buffer.alloc(0);
    },
  },
);
addFlightService(server, createClientService(raft));
const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
process.send?.({ port });
