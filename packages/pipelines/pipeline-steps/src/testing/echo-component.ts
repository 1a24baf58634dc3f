// A processor for tests. It rejects the id 13, and answers the event `who` with its process id and environment.
import { RejectedError, startComponent } from '@signaldb/component';
import { Field, Int32, Schema } from 'apache-arrow';

await startComponent({
  type: 'processor',
  inputs: { 'arrow_data.ArrowBatch': new Schema([new Field('id', new Int32(), true)]), who: null },
  process(message) {
    if (message.batch?.getChild('id')?.includes(13)) throw new RejectedError('unlucky');
    const metadata = { ...(process.env as Record<string, string>), pid: String(process.pid) };
    return [message.batch ? message : { ...message, metadata }];
  },
});
