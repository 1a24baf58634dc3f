import type { FunctionComponent } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { Failure } from './states.tsx';

export type Lazy<Props> = FunctionComponent<Props> & { preload(): void };

const failure = 'A part of the console could not be loaded. SignalDB is unavailable, or it was upgraded.';

/** A component whose script is loaded when it is first shown. */
export function lazy<Props extends object>(load: () => Promise<FunctionComponent<Props>>): Lazy<Props> {
  let Loaded: FunctionComponent<Props> | undefined;
  let loading: ReturnType<typeof load> | undefined;
  const start = async () => {
    loading ??= load();
    Loaded = await loading;
  };
  function Component(props: Props) {
    const [outcome, setOutcome] = useState<'loaded' | 'failed'>();
    useLayoutEffect(() => {
      if (Loaded) return;
      start().then(
        () => setOutcome('loaded'),
        () => setOutcome('failed'),
      );
    }, []);
    if (Loaded) return <Loaded {...props} />;
    // Browsers don't repeat a failed import, and after an upgrade the files have other names.
    if (outcome === 'failed') return <Failure message={failure} onRetry={() => location.reload()} />;
    return (
      <div class="progress">
        <div class="progress-bar" role="progressbar" aria-label="Loading" />
      </div>
    );
  }
  return Object.assign(Component, { preload: () => void start().catch(() => {}) });
}

/** Adds a style sheet that is an entry point of the build. */
export const loadStyles = (name: string): Promise<unknown> =>
  new Promise((onload, onerror) => {
    const sheet = { rel: 'stylesheet', href: `console/${name}.css`, onload, onerror };
    document.head.append(Object.assign(document.createElement('link'), sheet));
  });
