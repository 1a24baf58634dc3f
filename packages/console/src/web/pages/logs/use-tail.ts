import { useEffect, useState } from 'preact/hooks';
import { openSocket, storedToken, tenant } from '../../client/http.ts';
import { categorizeFlag, type LogLine, linesOf } from '../../client/loki.ts';

const linesMax = 2000;
const drawEveryMs = 250;

/** The newest lines of a query as they arrive, and why the tail has ended if it has. `attempt` opens it again. */
export function useTail(query: string, attempt: number): { lines: readonly LogLine[]; problem?: string } {
  const [tail, setTail] = useState<ReturnType<typeof useTail>>({ lines: [] });
  const [renewals, setRenewals] = useState(0);
  useEffect(() => {
    const token = storedToken();
    let lines: LogLine[] = [];
    setTail({ lines });
    const socket = openSocket('loki/api/v1/tail', { query, limit: 100 }, categorizeFlag);
    const timer = setInterval(
      () => setTail((before) => (before.lines === lines ? before : { ...before, lines })),
      drawEveryMs,
    );
    socket.onmessage = ({ data }) => {
      lines = [...linesOf(JSON.parse(data).streams, 'forward'), ...lines].slice(0, linesMax);
    };
    let cause = 'the connection was rejected. A proxy has to pass WebSockets and the header Host on';
    socket.onopen = () => {
      cause = 'the connection was closed';
    };
    // A tail ends when its token expires. By then, the console may have a new one.
    socket.onclose = ({ reason }) =>
      token === storedToken() ? setTail({ lines, problem: reason || cause }) : setRenewals(renewals + 1);
    return () => {
      clearInterval(timer);
      socket.onclose = null;
      // Browsers log an error if a socket is closed while it connects.
      if (socket.readyState === socket.CONNECTING) socket.onopen = () => socket.close();
      else socket.close();
    };
  }, [query, attempt, renewals, tenant()]);
  return tail;
}
