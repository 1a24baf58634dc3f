import type { FunctionComponent } from 'preact';
import { useEffect, useErrorBoundary, useLayoutEffect, useState } from 'preact/hooks';
import { getTenants } from '../client/cluster.ts';
import { loadSession, type Session, signOut, tenant } from '../client/http.ts';
import { useLoad } from '../client/use-load.ts';
import { change, fixedUrl, linkTo, onViewChange, param, select, view } from '../client/view.ts';
import { AlertsPage } from '../pages/alerts/alerts-page.tsx';
import { ExceptionsPage } from '../pages/exceptions/exceptions-page.tsx';
import { LogsPage } from '../pages/logs/logs-page.tsx';
import { MetricsPage } from '../pages/metrics/metrics-page.tsx';
import { PipelinesPage } from '../pages/pipelines/pipelines-page.tsx';
import { SchemasPage } from '../pages/pipelines/schemas-page.tsx';
import { ServicePage } from '../pages/service/service-page.tsx';
import { SqlPage } from '../pages/sql/sql-page.tsx';
import { StartPage } from '../pages/start/start-page.tsx';
import { SystemPage } from '../pages/system/system-page.tsx';
import { SearchPage } from '../pages/traces/search-page.tsx';
import { TracePage } from '../pages/traces/trace-page.tsx';
import { UsagePage } from '../pages/usage/usage-page.tsx';
import { Button, CopyButton, Select } from '../ui/controls.tsx';
import { Icon, type IconName } from '../ui/icon.tsx';
import { Empty, Failure, Loaded, Notice } from '../ui/states.tsx';
import { RangePicker } from './range-picker.tsx';
import { CopyToken, SignIn } from './sign-in.tsx';
import { useRestoredScroll } from './use-scroll.ts';

interface Page {
  readonly path: string;
  readonly title: string;
  readonly icon: IconName;
  readonly Content: FunctionComponent;
  readonly hasRange?: boolean;
  /** If set, the page isn't in the menu, which marks the page with this path instead. */
  readonly under?: string;
}

const pages: readonly Page[] = [
  { path: '', title: 'Services', icon: 'services', Content: StartPage, hasRange: true },
  { path: 'service', title: 'Service', icon: 'services', Content: ServicePage, hasRange: true, under: '' },
  { path: 'traces', title: 'Traces', icon: 'traces', Content: SearchPage, hasRange: true },
  { path: 'logs', title: 'Logs', icon: 'logs', Content: LogsPage, hasRange: true },
  { path: 'exceptions', title: 'Exceptions', icon: 'alert', Content: ExceptionsPage, hasRange: true },
  { path: 'metrics', title: 'Metrics', icon: 'metrics', Content: MetricsPage, hasRange: true },
  { path: 'sql', title: 'SQL', icon: 'sql', Content: SqlPage, hasRange: true },
  { path: 'alerts', title: 'Alerts', icon: 'bell', Content: AlertsPage, hasRange: true },
  { path: 'pipelines', title: 'Pipelines', icon: 'pipelines', Content: PipelinesPage },
  { path: 'schemas', title: 'Schemas', icon: 'schemas', Content: SchemasPage },
  { path: 'usage', title: 'Usage', icon: 'usage', Content: UsagePage },
  { path: 'system', title: 'System', icon: 'system', Content: SystemPage },
];

const themeKey = 'signaldb.theme';
const root = document.documentElement;
root.dataset.theme =
  localStorage.getItem(themeKey) ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');

function switchTheme(): void {
  root.dataset.theme = root.dataset.theme === 'dark' ? 'light' : 'dark';
  localStorage.setItem(themeKey, root.dataset.theme);
  select({});
}

/** `/` moves to the page's first field. */
function focusSearch(event: KeyboardEvent): void {
  const fields = 'input, [contenteditable]';
  if (event.key !== '/' || (event.target as Element).closest(fields)) return;
  event.preventDefault();
  document.querySelector('main')?.querySelector<HTMLElement>(fields)?.focus();
}

export function App() {
  const [, setView] = useState(view);
  useLayoutEffect(() => onViewChange(() => setView(view)), []);
  useEffect(() => addEventListener('keydown', focusSearch), []);
  const [known, setKnown] = useState<Session>();
  if (known) return known.account ? <Shell session={known} /> : <SignIn />;
  return <Connecting onSession={setKnown} />;
}

function Connecting({ onSession }: { onSession(session: Session): void }) {
  const load = useLoad((signal) => loadSession(signal).then(onSession), [], { isTimeless: true });
  return <Loaded load={load}>{() => null}</Loaded>;
}

function Shell({ session }: { session: Session }) {
  const [path, traceId] = view.path.split('/');
  const page = pages.find((known) => known.path === path);
  const isTrace = path === 'traces' && !!traceId;
  const title = isTrace ? 'Trace' : (page?.title ?? 'Not found');
  document.title = `${title} · SignalDB`;
  const scrolling = useRestoredScroll();
  // Without a tenant in the URL, a colleague's console would choose one of their own.
  const lacksTenant = session.authentication && !param('tenant');
  useLayoutEffect(() => void (lacksTenant && select({ tenant: tenant() })), [lacksTenant, view]);
  return (
    <div class="shell">
      <nav aria-label="Pages">
        <a class="brand" href={linkTo('')}>
          <img src="console/icon.svg" alt="" /> SignalDB
        </a>
        {pages
          .filter(({ under }) => under === undefined)
          .map((other) => (
            <a
              key={other.path}
              href={linkTo(other.path)}
              class={other.path === 'pipelines' ? 'apart' : ''}
              aria-current={other.path === (page?.under ?? path) ? 'page' : undefined}
            >
              <Icon name={other.icon} /> {other.title}
            </a>
          ))}
        <div class="account">
          <span class="clip">{session.authentication ? session.account?.name : `v${session.version}`}</span>
          <CopyToken />
          {session.authentication && <Button kind="quiet" icon="exit" label="Sign out" onClick={signOut} />}
          <Button kind="quiet" icon="theme" label="Switch the theme" onClick={switchTheme} />
        </div>
      </nav>
      <header class="top">
        <h1>{title}</h1>
        <TenantPicker />
        {page?.hasRange && !isTrace && <RangePicker />}
        <CopyButton icon="link" text={fixedUrl()} label="Copy a link to this view, with fixed times" />
      </header>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it */}
      <main key={`${view.path} ${tenant()}`} tabIndex={0} {...scrolling}>
        {!view.isRangeValid && (
          <Notice>The time range of this link is invalid. The page shows the last 15 minutes.</Notice>
        )}
        <Content page={page} traceId={isTrace ? traceId : undefined} />
      </main>
    </div>
  );
}

function Content({ page, traceId }: { page: Page | undefined; traceId: string | undefined }) {
  const [error, reset] = useErrorBoundary(reportError);
  if (error) return <Failure message={String(error)} onRetry={reset} />;
  if (traceId) return <TracePage id={traceId} />;
  return page ? <page.Content /> : <Empty title="There is no such page" />;
}

function TenantPicker() {
  const tenants = useLoad(getTenants, [], { isTimeless: true }).data?.tenants ?? [];
  if (tenant() === 'default' && tenants.every((name) => name === 'default')) return null;
  return (
    <span class="row muted">
      Tenant <Select label="Tenant" value={tenant()} options={tenants} onChange={(name) => change({ tenant: name })} />
    </span>
  );
}
