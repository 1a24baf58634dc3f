import { loadFiringAlerts } from '../analysis/alerts.ts';
import { getJson } from '../client/http.ts';
import { useLoad } from '../client/use-load.ts';
import { formatCount } from '../model/format.ts';

/** The id of the text that describes the menu's link to the alerts. */
export const alertCountId = 'alert-count';

/** The number of firing alerts, for the menu. */
export function AlertCount() {
  const load = (signal: AbortSignal) => loadFiringAlerts({ get: (path, params) => getJson(path, params, signal) });
  const count = useLoad(load, [], { everyMs: 60_000 }).data?.length ?? 0;
  return (
    <>
      {count > 0 && (
        <span class="alert-count" aria-hidden="true">
          {count}
        </span>
      )}
      <span id={alertCountId} hidden>
        {count > 0 && formatCount(count, 'firing alert')}
      </span>
    </>
  );
}
