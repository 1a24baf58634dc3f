import type { WireReader } from '@signaldb/otlp';
import { addKeyText, type KeyValueListColumn } from '../attributes/key-value-list.ts';
import type { ListColumn } from '../columns/list.ts';
import type { StructColumn } from '../columns/struct.ts';
import type { TextColumn } from '../columns/text.ts';
import type { WordsColumn } from '../columns/words.ts';
import { Labels, type Symbols } from './labels.ts';
import { appendDouble, nanosecondsHi, nanosecondsLo, readDouble, readInteger } from './numbers.ts';

const EXEMPLAR_FIELDS = 0b1110;

/** One exemplar at a time. The object is reused for the next one. */
export class Exemplar {
  readonly labels = new Labels();
  timeMs = 0;
  #value = 0;

  /** Reads the message that ends at `end`. Only version 2.0 has symbols. */
  read(wire: WireReader, end: number, symbols: Symbols | undefined): void {
    this.labels.clear();
    this.timeMs = this.#value = 0;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (symbols && (tag === 0x0a || tag === 0x08)) this.labels.readReferences(wire, tag, end, symbols);
      else if (tag === 0x0a) this.labels.readLabel(wire, end);
      else if (tag === 0x11) this.#value = readDouble(wire, end);
      else if (tag === 0x18) this.timeMs = readInteger(wire, end);
      else wire.skip(tag, end, EXEMPLAR_FIELDS);
    }
  }

  /** Adds the exemplar to a row of the column `exemplars`. */
  appendTo(column: ListColumn<StructColumn>, row: number, wire: WireReader): void {
    const { fields } = column.child;
    const { places, end } = this.labels;
    const element = column.add(row);
    (fields.time as WordsColumn).append(element, nanosecondsLo(this.timeMs), nanosecondsHi(this.timeMs));
    appendDouble(fields.value as WordsColumn, element, this.#value);
    const traceAt = this.#idPlace(wire, 'trace_id', 32);
    const spanAt = this.#idPlace(wire, 'span_id', 16);
    for (let at = 0; at < end; at += 4) {
      const pos = places[at + 2]!;
      const length = places[at + 3]!;
      if (at === traceAt) (fields.trace_id as TextColumn).append(element, wire, pos, length);
      else if (at === spanAt) (fields.span_id as TextColumn).append(element, wire, pos, length);
      else if (length > 0)
        addKeyText(fields.attributes as KeyValueListColumn, element, wire, places[at]!, places[at + 1]!, pos, length);
    }
  }

  /** The place of a label that is an id as OTLP has it, or -1. */
  #idPlace(wire: WireReader, name: string, digits: number): number {
    const at = this.labels.find(wire, name);
    return at >= 0 && this.labels.places[at + 3] === digits && /^[0-9a-f]+$/.test(this.labels.text(wire, at + 2))
      ? at
      : -1;
  }
}
