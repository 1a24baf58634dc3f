import { useEffect, useState } from 'preact/hooks';
import { openSocket, storedToken, tenant } from '../../client/http.ts';
import { categorizeFlag, type LogLine, linesOf, nsOfMs } from '../../client/loki.ts';

const [linesAtFirst, linesMax] = [100, 2000];
const drawEveryMs = 250;
const [pauseMsMin, pauseMsMax] = [500, 5000];
/** Lines arrive out of order, so a tail continues this long before its newest one. */
const overlapNs = 300_000_000_000n;
/** The close code with which the server rejects a tail. Another attempt would end in the same way. */
const policyViolation = 1008;

/** The state of a live tail. */
export interface TailState {
  /** The last to arrive is first. */
  readonly lines: readonly LogLine[];
  /** The number of all lines that have arrived. */
  readonly count: number;
  /** Why there is no connection. */
  readonly problem?: string | undefined;
  readonly hasEnded?: boolean;
}

/** The parameters with which a tail gets the lines that it has missed, but none from before its beginning. */
function continuing(lines: readonly LogLine[]) {
  const nowNs = nsOfMs(Date.now());
  const times = lines.map(({ timeNs }) => (timeNs < nowNs ? timeNs : nowNs)).sort((a, b) => Number(a - b));
  if (times.length === 0) return { limit: linesMax };
  const [afterOldest, beforeNewest] = [times[0]! + 1n, times.at(-1)! - overlapNs];
  const hasAll = lines.length < linesAtFirst;
  return { limit: linesMax, start: String(hasAll || beforeNewest > afterOldest ? beforeNewest : afterOldest) };
}

/** The newest lines of a query as they arrive. A lost connection is opened again. Another `attempt` starts anew. */
export function useTail(query: string, attempt: number): TailState {
  const [drawn, setDrawn] = useState<TailState>({ lines: [], count: 0 });
  useEffect(() => {
    let tail: TailState = { lines: [], count: 0 };
    let socket: WebSocket;
    let retry: ReturnType<typeof setTimeout> | undefined;
    let [pauseMs, wasOpen] = [pauseMsMin, false];
    function connect(): void {
      const [token, startMs] = [storedToken(), Date.now()];
      const known = new Set(tail.lines.map(({ id }) => id));
      const params = wasOpen ? continuing(tail.lines) : { limit: linesAtFirst };
      socket = openSocket('loki/api/v1/tail', { query, ...params }, categorizeFlag);
      socket.onopen = () => {
        wasOpen = true;
        tail = { ...tail, problem: undefined };
      };
      socket.onmessage = ({ data }) => {
        const added = linesOf(JSON.parse(data).streams, 'forward').filter(({ id }) => !known.has(id));
        tail = { lines: [...added, ...tail.lines].slice(0, linesMax), count: tail.count + added.length };
      };
      socket.onclose = ({ code, reason }) => {
        const cause = wasOpen
          ? 'the connection was closed'
          : 'the connection was rejected. Too many tails may be open, or a proxy has to pass WebSockets and the header Host on';
        // A tail ends when its token expires. By then, the console may have a new one.
        tail = { ...tail, problem: reason || cause, hasEnded: code === policyViolation && token === storedToken() };
        pauseMs = Date.now() - startMs > pauseMsMax ? pauseMsMin : Math.min(pauseMsMax, 2 * pauseMs);
        if (!tail.hasEnded) retry = setTimeout(connect, pauseMs);
      };
    }
    connect();
    const timer = setInterval(() => setDrawn(tail), drawEveryMs);
    return () => {
      clearInterval(timer);
      clearTimeout(retry);
      socket.onclose = null;
      // Browsers log an error if a socket is closed while it connects.
      if (socket.readyState === socket.CONNECTING) socket.onopen = () => socket.close();
      else socket.close();
    };
  }, [query, attempt, tenant()]);
  return drawn;
}
