import type { Logger } from '../logging/logger.ts';
import type { Metrics } from '../monitoring/metrics.ts';
import { isExpiring, type Validity, validityOf } from './certificate-expiry.ts';
import { loadTlsMaterial, type TlsFiles, type TlsMaterial } from './tls.ts';
import { watchFiles } from './watched-files.ts';

export interface WatchTlsOptions {
  readonly files: TlsFiles;
  readonly logger: Pick<Logger, 'info' | 'warn' | 'error'>;
  readonly metrics: Metrics;
  /** How often the files are checked for changes. Default 1 s. */
  readonly intervalMs?: number;
}

/** The certificates from the current content of their files. */
export interface WatchedTls {
  /** Undefined if TLS is off. */
  readonly tls: TlsMaterial | undefined;
  /** Stops watching. May be called twice. */
  close(): void;
}

const remindMs = 86_400_000;

/**
 * Reads certificates, and reads them again whenever their files change. New connections then use the new ones. If the
 * new files are invalid, this is logged and the old certificates stay in use. A metric shows when they expire, and a
 * warning is logged before. @throws StartupError `TLS_INVALID`
 */
export function watchTls({ files, logger, metrics, intervalMs }: WatchTlsOptions): WatchedTls {
  const paths = Object.values(files).filter((path) => path !== undefined);
  if (paths.length === 0) return { tls: undefined, close: () => {} };
  const listeners = new Set<() => void>();
  let current: { readonly material: TlsMaterial; readonly validities: Validities } | undefined;
  let remindAtMs = 0;

  const watched = watchFiles({
    paths,
    ...(intervalMs !== undefined && { intervalMs }),
    read() {
      const material = loadTlsMaterial(files)!;
      if (current && isSame(material, current.material)) return;
      const message = current ? 'certificates reloaded' : 'certificates loaded';
      current = { material, validities: validitiesOf(material) };
      for (const listener of listeners) listener();
      logger.info({ file: files.certFile, expires: dateOf(current.validities.certificate!) }, message);
      remindAtMs = 0;
      remind();
    },
    onError: (error) =>
      logger.error({ reason: (error as Error).message }, 'cannot reload certificates; the previous ones stay in use'),
  });

  function remind(): void {
    const nowMs = Date.now();
    if (nowMs < remindAtMs) return;
    for (const [certificate, validity] of Object.entries(current!.validities)) {
      if (!isExpiring(validity, nowMs)) continue;
      remindAtMs = nowMs + remindMs;
      const details = { certificate, expires: dateOf(validity) };
      if (validity.untilMs > nowMs) logger.warn(details, 'a certificate expires soon: renew its file');
      else logger.error(details, 'a certificate has expired: clients reject it. Renew its file');
    }
  }
  const reminder = setInterval(remind, 60_000);
  reminder.unref();

  metrics.gauge({
    name: 'signaldb_tls_certificate_expiration_timestamp_seconds',
    help: 'When a certificate in use expires, in seconds since 1970',
    labels: ['certificate'],
    collect(gauge) {
      for (const [certificate, { untilMs }] of Object.entries(current!.validities))
        gauge.set({ certificate }, untilMs / 1000);
    },
  });

  return {
    tls: {
      get cert() {
        return current!.material.cert;
      },
      get key() {
        return current!.material.key;
      },
      get ca() {
        return current!.material.ca;
      },
      get trusted() {
        return current!.material.trusted;
      },
      requestCert: current!.material.requestCert,
      onChange(listener) {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    },
    close() {
      watched.close();
      clearInterval(reminder);
    },
  };
}

function isSame(a: TlsMaterial, b: TlsMaterial): boolean {
  return (['cert', 'key', 'ca', 'trusted'] as const).every((name) => {
    const [one, other] = [a[name], b[name]];
    return one === other || (one !== undefined && other !== undefined && one.equals(other));
  });
}

/** Keyed by the name that the metric and log messages use. */
type Validities = Readonly<Record<string, Validity>>;

function validitiesOf({ cert, ca, trusted }: TlsMaterial): Validities {
  return {
    certificate: validityOf(cert, 'chain'),
    ...(ca && { client_ca: validityOf(ca, 'authorities') }),
    ...(trusted && { ca: validityOf(trusted, 'authorities') }),
  };
}

const dateOf = ({ untilMs }: Validity) => new Date(untilMs).toISOString();
