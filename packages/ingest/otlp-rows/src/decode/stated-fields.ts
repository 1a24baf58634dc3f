// The level and the ids that a log record states in its attributes or its body: docs/formats/loki-streams.md.

import {
  type Level,
  LineIds,
  levelLabel,
  levelNames,
  levelOfText,
  levelOfValue,
  statedLevelOfLine,
  Words,
} from '@signaldb/loki-streams';
import type { WireReader } from '@signaldb/otlp';
import { ValueKind } from '../attributes/kinds.ts';
import { ValueCursor } from '../attributes/value-cursor.ts';
import type { Envelope } from './envelope.ts';

/** Of several sources of a level, the one with the least rank counts. This is LogQL's order. */
const rankedNames = [levelLabel, ...levelNames];
const rankOfText = rankedNames.indexOf('severity_text');
const rankOfBody = rankedNames.length;
const noRank = rankOfBody + 1;
const attributeRanks = new Words(
  rankedNames.map((name, rank) => [name, rank] as const),
  false,
);
const bodyRanks = new Words(
  [...levelNames, 'log.level'].map((name) => [name, rankOfBody] as const),
  false,
);

/** Members of a body count up to this depth, as in a JSON line. */
const depthMax = 2;
/** The tags of the lists of KeyValue: in a LogRecord, and in a Resource or KeyValueList. */
const [recordPairs, listPairs] = [0x32, 0x0a];

interface ResourceLevel {
  readonly pos: number | undefined;
  readonly level: Level;
  readonly rank: number;
}

/** For each record, call `begin`, then the `add` methods in their order here. They move the reader's position. */
export class StatedFields {
  level: Level = 'unknown';
  readonly ids = new LineIds();
  #rank = noRank;
  #needsIds = false;
  readonly #value = new ValueCursor();
  /** The level of each request's current resource. */
  readonly #resources = new WeakMap<Envelope, ResourceLevel>();

  begin(envelope: Envelope, needs: { readonly level: boolean; readonly ids: boolean }): void {
    const resource = needs.level ? this.#levelOfResource(envelope) : undefined;
    this.level = resource?.level ?? 'unknown';
    // The record's own attribute replaces the resource's of the same name.
    this.#rank = resource ? resource.rank + 1 : 0;
    this.#needsIds = needs.ids;
    this.ids.clear();
  }

  addSeverityText({ bytes }: WireReader, start: number, end: number): void {
    if (start === end || rankOfText >= this.#rank) return;
    this.level = levelOfValue(bytes, start, end) ?? 'unknown';
    this.#rank = rankOfText;
  }

  /** [start, end) are fields of a LogRecord. */
  addAttributes(wire: WireReader, start: number, end: number): void {
    this.#addPairs(wire, start, end, recordPairs, 0);
  }

  addBody(wire: WireReader, { kind, pos, end }: ValueCursor): void {
    if (kind === ValueKind.KeyValueList) this.#addPairs(wire, pos, end, listPairs, 1);
    if (kind !== ValueKind.Text) return;
    if (rankOfBody < this.#rank) this.level = statedLevelOfLine(wire.bytes, pos, end) ?? 'unknown';
    if (this.#needsIds) this.ids.addLine(wire.bytes, pos, end);
  }

  #levelOfResource(envelope: Envelope): ResourceLevel {
    const { pieces } = envelope.resource;
    const known = this.#resources.get(envelope);
    if (known && known.pos === pieces[0]) return known;
    this.level = 'unknown';
    this.#rank = noRank;
    for (let i = 0; i < pieces.length; i += 2) this.#addPairs(envelope.wire, pieces[i]!, pieces[i + 1]!, listPairs, 0);
    const found = { pos: pieces[0], level: this.level, rank: this.#rank };
    this.#resources.set(envelope, found);
    return found;
  }

  /** @param depth 0 for attributes, otherwise the depth within the body */
  #addPairs(wire: WireReader, start: number, end: number, pairTag: number, depth: number): void {
    wire.pos = start;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === pairTag) {
        const pairEnd = wire.length(end) + wire.pos;
        this.#addPair(wire, pairEnd, depth);
        wire.pos = pairEnd;
      } else wire.skip(tag, end);
    }
  }

  #addPair(wire: WireReader, end: number, depth: number): void {
    const value = this.#value;
    let keyStart = 0;
    let keyEnd = 0;
    value.kind = ValueKind.Empty;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x0a) {
        keyEnd = wire.length(end) + wire.pos;
        keyStart = wire.pos;
        wire.pos = keyEnd;
      } else if (tag === 0x12) {
        const valueEnd = wire.length(end) + wire.pos;
        value.read(wire, wire.pos, valueEnd);
      } else wire.skip(tag, end);
    }
    const { bytes } = wire;
    const isText = value.kind === ValueKind.Text && value.pos < value.end;
    if (isText && this.#needsIds) {
      this.ids.addPair(bytes, keyStart, keyEnd, value.pos, value.end);
      if (depth > 0) this.ids.addLine(bytes, value.pos, value.end);
    }
    if (value.kind === ValueKind.KeyValueList && depth > 0 && depth < depthMax)
      this.#addPairs(wire, value.pos, value.end, listPairs, depth + 1);
    else if (this.#rank > 0 && (isText || value.kind === ValueKind.Int)) {
      const rank = (depth === 0 ? attributeRanks : bodyRanks).find(bytes, keyStart, keyEnd);
      if (rank === undefined || rank >= this.#rank) return;
      this.level = (isText ? levelOfValue(bytes, value.pos, value.end) : levelOfText(String(value.lo))) ?? 'unknown';
      this.#rank = rank;
    }
  }
}
