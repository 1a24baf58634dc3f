// Requests through `rules.proxyUrl`. Node's `fetch` takes only a proxy for the whole process, so these use undici's.
import type { ProxyAgent } from 'undici';
import type { RulesConfig } from '../config.ts';

export type ProxySettings = Partial<Pick<RulesConfig, 'proxyUrl' | 'noProxy'>>;

type Fetch = (
  url: URL,
  init: { method: string; headers: Record<string, string>; body: string | null; signal: AbortSignal },
) => Promise<Response>;

/** The function that sends requests to a server. A redirect isn't followed: its GET would look like a success. */
export function fetchFor({ hostname }: URL, { proxyUrl, noProxy = [] }: ProxySettings): Fetch {
  const isExempt = noProxy.some((name) => `.${hostname}`.endsWith(name.toLowerCase().replace(/^\*?\.?/, '.')));
  if (!proxyUrl || isExempt) return (url, init) => fetch(url, { ...init, redirect: 'manual' });
  let dispatcher: ProxyAgent | undefined;
  return async (url, init) => {
    const undici = await import('undici');
    dispatcher ??= new undici.ProxyAgent(proxyUrl);
    return undici.fetch(url, { ...init, dispatcher, redirect: 'manual' }).catch((error) => {
      // undici reports a rejected tunnel as a cancellation.
      if (error.cause?.cause instanceof undici.errors.RequestAbortedError) error.cause = { code: 'ERR_PROXY_TUNNEL' };
      throw error;
    }) as Promise<Response>;
  };
}
