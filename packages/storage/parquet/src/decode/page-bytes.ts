import { ByteCursor } from '@signaldb/codecs';
import { ParquetError } from '../format/footer.ts';

/** Packed values are read in whole words, which may extend beyond the end of the page. */
const slackBytes = 8;

export const damagedPage = (problem: string) => new ParquetError(`a page is damaged: ${problem}`);

/** The bytes of a page with a read position. */
export class PageBytes extends ByteCursor<Buffer> {
  /** Extends a few bytes beyond `bytes`. */
  readonly view: DataView;

  constructor(raw: Uint8Array) {
    const hasSlack = raw.buffer.byteLength - raw.byteOffset >= raw.length + slackBytes;
    const whole = hasSlack ? raw : new Uint8Array(raw.length + slackBytes);
    if (!hasSlack) whole.set(raw);
    super(Buffer.from(whole.buffer, whole.byteOffset, raw.length), damagedPage);
    this.view = new DataView(whole.buffer, whole.byteOffset, raw.length + slackBytes);
  }
}
