// Reads a push request in JSON: https://grafana.com/docs/loki/latest/reference/loki-http-api/#ingest-logs

import { JsonCursor, JsonText } from './json-cursor.ts';
import { type LogRequestWriter, secondsMax } from './log-request-writer.ts';

const requestForm = '{"streams":[{"stream":{"app":"shop"},"values":[["<nanoseconds since 1970>","<line>"]]}]}';
const timeForm = 'a time in nanoseconds since 1970, in quotes, such as "1767225600000000000"';

/** @throws OtlpDecodeError */
export function readJsonPush(body: Buffer, out: LogRequestWriter): void {
  const json = new JsonCursor(body);
  const [line, name, value] = [new JsonText(), new JsonText(), new JsonText()];

  function readStream(): void {
    let labels: Map<string, string> | undefined;
    /** Where the entries are, if they come before the labels. */
    const deferred: number[] = [];
    for (let more = json.open('{', 'a stream'); more; more = json.next('}')) {
      const key = json.key(name).toString();
      if (key === 'stream') labels = readLabels();
      else if (key === 'values' && labels) readEntries(labels);
      else if (key === 'values') deferred.push(json.skip());
      else if (key === 'entries')
        json.fail(`"entries" belongs to an API that Loki has removed; send ${requestForm}. It is`);
      else json.skip();
    }
    const end = json.at;
    for (const at of deferred) {
      json.at = at;
      readEntries(labels ?? json.fail('expected "stream" with the labels beside the "values"'));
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

  function readEntries(labels: ReadonlyMap<string, string>): void {
    if (!json.open('[', 'an array of entries')) return;
    out.beginStream(labels);
    do readEntry();
    while (json.next(']'));
    out.endStream();
  }

  function readEntry(): void {
    json.expect('[', 'an entry, which is an array of a time and a line,');
    const timeAt = json.at;
    const { bytes, start, end } = json.text(value, timeForm);
    let [seconds, nanoseconds, isValid] = [0, 0, end > start];
    for (let at = start; at < end; at++) {
      const digit = bytes[at]! - 0x30;
      if (digit < 0 || digit > 9) isValid = false;
      else if (at < end - 9) seconds = seconds * 10 + digit;
      else nanoseconds = nanoseconds * 10 + digit;
    }
    if (!isValid || seconds > secondsMax) {
      json.at = timeAt;
      json.fail(`expected ${timeForm}`);
    }
    json.expect(',', 'a line after the time');
    json.text(line, 'the line as a text in quotes');
    out.beginEntry();
    if (json.next(']')) {
      // PHP and Lua write an empty map as an array.
      if (json.take('[')) json.expect(']', 'the structured metadata as an object');
      else
        for (let more = json.open('{', 'the structured metadata as an object'); more; more = json.next('}'))
          out.addMetadata(json.key(name), json.valueAsText(value));
      json.expect(']');
    }
    out.endEntry(seconds, nanoseconds, line);
  }

  let hasStreams = false;
  for (let more = json.open('{', requestForm); more; more = json.next('}')) {
    if (json.key(name).toString() !== 'streams') json.skip();
    else {
      hasStreams = true;
      for (let more = json.open('[', 'an array of streams'); more; more = json.next(']')) readStream();
    }
  }
  if (json.peek() >= 0) json.fail('expected the end of the body');
  if (!hasStreams) json.fail(`expected "streams", as in ${requestForm},`);
}
