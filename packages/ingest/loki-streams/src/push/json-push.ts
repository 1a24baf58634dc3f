// Reads a push request in JSON: https://grafana.com/docs/loki/latest/reference/loki-http-api/#ingest-logs

import { EntryTime } from './entry-time.ts';
import { JsonCursor, JsonText } from './json-cursor.ts';
import { parseLabelText } from './label-text.ts';
import type { LogRequestWriter } from './log-request-writer.ts';
import type { Rejections } from './rejections.ts';

const requestForm = '{"streams":[{"stream":{"app":"shop"},"values":[["<Unix time in nanoseconds>","<line>"]]}]}';
const timeForm = 'Unix time in nanoseconds, in quotes, such as "1767225600000000000"';
const timeDigitsMax = 20;

/** @throws OtlpDecodeError if the body isn't JSON, or has no array of streams */
export function readJsonPush(body: Buffer, out: LogRequestWriter, rejections: Rejections): void {
  const json = new JsonCursor(body);
  const [line, name, value] = [new JsonText(), new JsonText(), new JsonText()];
  const time = new EntryTime();

  /** Reads a stream or an entry. If it is invalid, but well-formed JSON, it is left out. */
  function readOrReject(read: () => void): void {
    const start = json.at;
    const written = out.length;
    try {
      read();
    } catch (error) {
      rejections.add(error);
      out.truncate(written);
      json.at = start;
      json.skip();
    }
  }

  function readStream(): void {
    let labels: Map<string, string> | undefined;
    /** Where the entries are, if they come before the labels. */
    const deferred: number[] = [];
    /** Where the members of the old API are. */
    const old: { labels?: number; entries?: number } = {};
    for (let more = json.open('{', 'a stream'); more; more = json.next('}')) {
      const key = json.key(name).toString();
      if (key === 'stream') labels = readLabels();
      else if (key === 'values' && labels) readEntries(labels);
      else if (key === 'values') deferred.push(json.skip());
      else if (key === 'labels' || key === 'entries') old[key] = json.skip();
      else json.skip();
    }
    const end = json.at;
    for (const at of deferred) {
      json.at = at;
      readEntries(labels ?? json.fail('expected "stream" with the labels beside the "values"'));
    }
    if (old.entries !== undefined) {
      json.at = old.labels ?? json.fail('expected "labels" beside the "entries"');
      labels = parseLabelText(json.text(value, 'the labels as a string').toString());
      json.at = old.entries;
      readEntries(labels, readOldEntry);
    }
    json.at = end;
  }

  function readLabels(): Map<string, string> {
    const labels = new Map<string, string>();
    for (let more = json.open('{', 'the labels as an object'); more; more = json.next('}')) {
      if (json.key(name).length === 0) json.fail('a label has an empty name');
      labels.set(name.toString(), json.valueAsText(value).toString());
    }
    return labels;
  }

  function readEntries(labels: ReadonlyMap<string, string>, read = readEntry): void {
    if (!json.open('[', 'an array of entries')) return;
    out.beginStream(labels);
    do readOrReject(read);
    while (json.next(']'));
    out.endStream();
  }

  function readTime(): void {
    const timeAt = json.at;
    const { bytes, start, end } = json.text(value, timeForm);
    let [seconds, nanoseconds, isValid] = [0, 0, end > start && end - start <= timeDigitsMax];
    for (let at = start; at < end; at++) {
      const digit = bytes[at]! - 0x30;
      if (digit < 0 || digit > 9) isValid = false;
      else if (at < end - 9) seconds = seconds * 10 + digit;
      else nanoseconds = nanoseconds * 10 + digit;
    }
    if (!isValid) {
      json.at = timeAt;
      json.fail(`expected ${timeForm}`);
    }
    time.set(seconds, nanoseconds);
  }

  function readEntry(): void {
    json.expect('[', 'an entry, which is an array of a time and a line,');
    readTime();
    json.expect(',', 'a line after the time');
    json.text(line, 'the line as a string');
    out.beginEntry();
    if (json.next(']')) {
      // PHP and Lua write an empty map as an array.
      if (json.take('[')) json.expect(']', 'the structured metadata as an object');
      else
        for (let more = json.open('{', 'the structured metadata as an object'); more; more = json.next('}'))
          out.addMetadata(json.key(name), json.valueAsText(value));
      json.expect(']');
    }
    out.endEntry(time, line);
  }

  /** An entry of `/api/prom/push`: `{"ts":"2026-01-31T12:00:00Z","line":"…"}`. */
  function readOldEntry(): void {
    let hasLine = false;
    time.set(0, 0);
    for (let more = json.open('{', 'an entry with "ts" and "line"'); more; more = json.next('}')) {
      const key = json.key(name).toString();
      hasLine ||= key === 'line';
      if (key === 'line') json.text(line, 'the line as a string');
      else if (key === 'ts' || key === 'timestamp') time.setDate(json.text(value, 'a date in quotes').toString());
      else json.skip();
    }
    if (!hasLine) json.fail('expected "line" in the entry');
    out.beginEntry();
    out.endEntry(time, line);
  }

  let hasStreams = false;
  for (let more = json.open('{', requestForm); more; more = json.next('}')) {
    if (json.key(name).toString() !== 'streams') json.skip();
    else {
      hasStreams = true;
      for (let more = json.open('[', 'an array of streams'); more; more = json.next(']')) readOrReject(readStream);
    }
  }
  if (json.peek() >= 0) json.fail('expected the end of the body');
  if (!hasStreams) json.fail(`expected "streams", as in ${requestForm},`);
}
