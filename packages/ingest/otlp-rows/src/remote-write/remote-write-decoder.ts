// Converts requests of Prometheus' remote write to the rows that docs/formats/remote-write.md describes.
// https://prometheus.io/docs/specs/prw/remote_write_spec/ and https://prometheus.io/docs/specs/prw/remote_write_spec_2_0/
import { OtlpDecodeError, type RejectedItems, WireError, WireReader } from '@signaldb/otlp';
import type { ListColumn } from '../columns/list.ts';
import type { StructColumn } from '../columns/struct.ts';
import type { WordsColumn } from '../columns/words.ts';
import type { TableBuilder } from '../decode/table-builder.ts';
import { Exemplar } from './exemplar.ts';
import { HistogramRows } from './histogram-rows.ts';
import { Symbols } from './labels.ts';
import { NativeHistogram } from './native-histogram.ts';
import { isStaleMarker, readInteger, timeMsMax } from './numbers.ts';
import { openPayload, type RemoteWriteEncoding } from './payload.ts';
import { COUNTER, Series, SeriesRows, scopes } from './series-rows.ts';

/** What a request has stored. Version 2.0 tells the sender. */
interface WrittenCounts {
  samples: number;
  histograms: number;
  exemplars: number;
}

/** The outcome of a request. Invalid series and samples are rejected, and the others are stored. */
export interface RemoteWriteResult {
  readonly written: Readonly<WrittenCounts>;
  readonly rejected?: RejectedItems;
}

/** As in Prometheus. */
const aheadMsMax = 10 * 60_000;
/** The limit for the memory of a request's rows. Each row has all labels, so a small request can have large rows. */
const rowsBytesMax = 256 << 20;
/** What a row takes beside its texts, and what any other message counts for. */
const rowBytes = 128;
const messageBytes = 8;
/** The decoder pauses after about this many bytes of rows: some hundred samples. */
const bytesBetweenPauses = 128 << 10;

const SAMPLE_FIELDS = 0b1110;
const SERIES_FIELDS = 0b1_1110;
const METADATA_FIELDS = 0b1_0010;

/** The writers of the tables. They are kept from request to request. */
export class RemoteWriteDecoder {
  readonly gauges: SeriesRows;
  readonly sums: SeriesRows;
  readonly gaugeValues: WordsColumn;
  readonly sumValues: WordsColumn;
  readonly exemplars: ListColumn<StructColumn>;
  readonly histograms: HistogramRows;

  /** @param tables the tables of metrics, in the order of their signal */
  constructor([gauge, sum, histogram, exponentialHistogram]: readonly TableBuilder[]) {
    this.gauges = new SeriesRows(gauge!);
    this.sums = new SeriesRows(sum!);
    this.gaugeValues = gauge!.column('value') as WordsColumn;
    this.sumValues = sum!.column('value') as WordsColumn;
    this.exemplars = gauge!.column('exemplars') as ListColumn<StructColumn>;
    this.histograms = new HistogramRows(histogram!, exponentialHistogram!);
  }

  /**
   * Adds the rows of a payload from `remoteWritePayload`, with pauses. If it throws, the caller removes the added rows.
   * @throws OtlpDecodeError
   */
  *decode(payload: Uint8Array, encoding: RemoteWriteEncoding): Generator<void, RemoteWriteResult> {
    const { protobuf, arrivalMs, release } = openPayload(payload);
    try {
      const walk = new RequestWalk(this, new WireReader(protobuf), encoding, arrivalMs);
      while (walk.readSymbols()) yield;
      while (walk.readSeries()) yield;
      return walk.result();
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      const message =
        error.offset < 0
          ? error.message
          : `the body is not a request of remote write ${encoding.at(-1)}.0: ${error.message} (byte ${error.offset})`;
      throw new OtlpDecodeError(message, error.code);
    } finally {
      release();
    }
  }
}

/** Reads one request. Its methods stop when a pause is due, and return whether there is more to do. */
class RequestWalk {
  readonly #rows: RemoteWriteDecoder;
  readonly #wire: WireReader;
  readonly #arrivalMs: number;
  /** Only version 2.0 has symbols. */
  readonly #symbols: Symbols | undefined;
  readonly #series = new Series();
  readonly #histogram = new NativeHistogram();
  readonly #exemplar = new Exemplar();
  readonly #written: WrittenCounts = { samples: 0, histograms: 0, exemplars: 0 };
  /** The end of the series whose samples are being read. */
  #seriesEnd = 0;
  #seriesFault: string | undefined;
  #spent = 0;
  #pauseAt = bytesBetweenPauses;
  #rejected = 0;
  #firstReason = '';

  constructor(rows: RemoteWriteDecoder, wire: WireReader, encoding: RemoteWriteEncoding, arrivalMs: number) {
    this.#rows = rows;
    this.#wire = wire;
    this.#arrivalMs = arrivalMs;
    this.#symbols = encoding === 'remote-write-2' ? new Symbols() : undefined;
  }

  /** Protobuf allows the symbols to follow the series, so they are read in a pass of their own. */
  readSymbols(): boolean {
    const wire = this.#wire;
    const end = this.#symbols ? wire.size : 0;
    while (wire.pos < end) {
      if (this.#isPauseDue()) return true;
      const tag = wire.tag(end);
      if (tag === 0x22) this.#symbols!.read(wire, end);
      else if (tag === 0x0a) throw otherVersion('1.0', 'application/x-protobuf');
      else wire.skip(tag, end, tag === 0x2a ? 0 : 0b11_0000);
      this.#spent += 4 * messageBytes;
    }
    wire.pos = 0;
    return false;
  }

  readSeries(): boolean {
    const wire = this.#wire;
    while (wire.pos < wire.size) {
      if (this.#isPauseDue()) return true;
      if (wire.pos < this.#seriesEnd) this.#readSeriesField();
      else this.#readRequestField();
    }
    this.#isPauseDue();
    return false;
  }

  result(): RemoteWriteResult {
    const rejected = { count: this.#rejected, reason: this.#firstReason };
    return { written: this.#written, ...(rejected.count > 0 && { rejected }) };
  }

  /** @throws WireError if the rows exceed their limit */
  #isPauseDue(): boolean {
    if (this.#spent < this.#pauseAt) return false;
    if (this.#spent > rowsBytesMax) {
      const message = `the rows of the request would take more than ${rowsBytesMax} bytes; send fewer samples in a request`;
      throw new WireError(message, -1, 'TOO_LARGE');
    }
    this.#pauseAt = this.#spent + bytesBetweenPauses;
    return true;
  }

  #readRequestField(): void {
    const wire = this.#wire;
    const tag = wire.tag(wire.size);
    const isFirstVersion = this.#symbols === undefined;
    this.#spent += messageBytes;
    if (tag === (isFirstVersion ? 0x0a : 0x2a)) this.#enterSeries((wire.length(wire.size) + wire.pos) | 0);
    else if (isFirstVersion && tag === 0x1a) this.#addFamily(wire.length(wire.size) + wire.pos);
    else if (isFirstVersion && (tag === 0x22 || tag === 0x2a))
      throw otherVersion('2.0', 'application/x-protobuf;proto=io.prometheus.write.v2.Request');
    else wire.skip(tag, wire.size, isFirstVersion ? 0b1010 : 0);
  }

  /** Reads the labels and the metadata, wherever they are in the series, and moves to its first other field. */
  #enterSeries(end: number): void {
    const wire = this.#wire;
    const series = this.#series;
    const symbols = this.#symbols;
    const { labels } = series;
    let firstOther = end;
    let fault: string | undefined;
    series.clear();
    if (!symbols) labels.readShortLabels(wire, end);
    while (wire.pos < end) {
      const start = wire.pos;
      const tag = wire.tag(end);
      if (!symbols && tag === 0x0a) labels.readLabel(wire, end);
      else if (symbols && (tag === 0x0a || tag === 0x08)) labels.readReferences(wire, tag, end, symbols);
      else if (symbols && tag === 0x2a) fault = this.#readMetadata(wire.length(end) + wire.pos, symbols);
      else {
        if (start < firstOther) firstOther = start;
        wire.skip(tag, end, (tag & 7) === 2 ? 0 : SERIES_FIELDS);
      }
    }
    this.#spent += labels.bytes;
    fault = labels.fault(wire) ?? fault;
    series.nameAt = labels.find(wire, '__name__');
    series.jobAt = labels.find(wire, 'job');
    if (series.nameAt < 0) fault ??= 'it lacks the label __name__';
    else {
      series.namePos = labels.places[series.nameAt + 2]!;
      series.nameLength = labels.places[series.nameAt + 3]!;
    }
    this.#seriesFault = fault;
    this.#seriesEnd = end;
    wire.pos = firstOther;
  }

  /** Reads `Metadata` of version 2.0. Returns what is wrong with it. */
  #readMetadata(end: number, symbols: Symbols): string | undefined {
    const wire = this.#wire;
    const series = this.#series;
    let fault: string | undefined;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x08) series.type = readInteger(wire, end);
      else if (tag === 0x18 || tag === 0x20) {
        const at = symbols.readReference(wire, end);
        if (at < 0) fault = 'its metadata refers to a symbol that the request lacks';
        else if (tag === 0x18) [series.helpPos, series.helpLength] = [symbols.places[at]!, symbols.places[at + 1]!];
        else [series.unitPos, series.unitLength] = [symbols.places[at]!, symbols.places[at + 1]!];
      } else wire.skip(tag, end, METADATA_FIELDS);
    }
    return fault;
  }

  /** Adds `MetricMetadata` of version 1.0. */
  #addFamily(end: number): void {
    const wire = this.#wire;
    const family = this.#series;
    family.clear();
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x08) family.type = readInteger(wire, end);
      else if (tag === 0x12 || tag === 0x22 || tag === 0x2a) {
        const length = wire.length(end);
        if (tag === 0x22) [family.helpPos, family.helpLength] = [wire.pos, length];
        else if (tag === 0x2a) [family.unitPos, family.unitLength] = [wire.pos, length];
        else [family.namePos, family.nameLength] = [wire.pos, length];
        wire.pos += length;
      } else wire.skip(tag, end, METADATA_FIELDS);
    }
    this.#spent += rowBytes + family.bytes;
    if (family.nameLength > 0) this.#rows.gauges.add(wire, family, scopes.metadata, this.#arrivalMs, false);
  }

  #readSeriesField(): void {
    const wire = this.#wire;
    const tag = wire.tag(this.#seriesEnd);
    this.#spent += messageBytes;
    if (tag !== 0x12 && tag !== 0x1a && tag !== 0x22) {
      wire.skip(tag, this.#seriesEnd);
      return;
    }
    const end = (wire.length(this.#seriesEnd) + wire.pos) | 0;
    this.#spent += rowBytes + this.#series.bytes;
    // The versions have histograms and exemplars under each other's numbers.
    if (tag === 0x12) this.#addSample(end);
    else if (tag === (this.#symbols ? 0x1a : 0x22)) this.#addHistogram(end);
    else this.#addExemplar(end);
  }

  #addSample(end: number): void {
    const wire = this.#wire;
    let lo = 0;
    let hi = 0;
    let timeMs = 0;
    let startMs = 0;
    while (wire.pos < end) {
      const tag = wire.tag(end);
      if (tag === 0x09) {
        wire.fixed64(end);
        lo = wire.lo;
        hi = wire.hi;
      } else if (tag === 0x10) timeMs = readInteger(wire, end);
      else if (tag === 0x18) startMs = readInteger(wire, end);
      else wire.skip(tag, end, SAMPLE_FIELDS);
    }
    if (this.#rejects('a sample', timeMs, undefined)) return;
    const isCounter = this.#series.type === COUNTER;
    const rows = isCounter ? this.#rows.sums : this.#rows.gauges;
    const hasValue = !isStaleMarker(lo, hi);
    const row = rows.add(wire, this.#series, scopes.samples, timeMs, hasValue);
    if (hasValue) (isCounter ? this.#rows.sumValues : this.#rows.gaugeValues).append(row, lo, hi);
    rows.setStartTime(row, startMs);
    this.#written.samples++;
  }

  #addHistogram(end: number): void {
    const histogram = this.#histogram;
    histogram.read(this.#wire, end);
    if (this.#rejects('a histogram', histogram.timeMs, histogram.fault())) return;
    this.#spent += this.#rows.histograms.add(this.#wire, this.#series, histogram);
    this.#written.histograms++;
  }

  #addExemplar(end: number): void {
    const wire = this.#wire;
    const exemplar = this.#exemplar;
    exemplar.read(wire, end, this.#symbols);
    this.#spent += exemplar.labels.bytes;
    if (this.#rejects('an exemplar', exemplar.timeMs, exemplar.labels.fault(wire))) return;
    const row = this.#rows.gauges.add(wire, this.#series, scopes.exemplars, exemplar.timeMs, false);
    exemplar.appendTo(this.#rows.exemplars, row, wire);
    this.#written.exemplars++;
  }

  /** Counts an item as rejected if it, its time or its series is invalid. */
  #rejects(item: string, timeMs: number, ownFault: string | undefined): boolean {
    const isAhead = timeMs > this.#arrivalMs + aheadMsMax;
    if (!this.#seriesFault && !ownFault && !isAhead && timeMs >= -timeMsMax) return false;
    if (this.#rejected++ > 0) return true;
    const series = `the series ${this.#series.labels.describe(this.#wire)}`;
    const timeFault = isAhead
      ? `its time ${timeMs} is more than 10 minutes ahead; send Unix time in milliseconds, and check the sender's clock`
      : `its time ${timeMs} is before the year 1678`;
    this.#firstReason = this.#seriesFault
      ? `${series} is invalid: ${this.#seriesFault}`
      : `${item} of ${series} is invalid: ${ownFault ?? timeFault}`;
    return true;
  }
}

const otherVersion = (version: string, contentType: string) =>
  new WireError(`the body seems to be remote write ${version}; send it with the Content-Type ${contentType}`, -1);
