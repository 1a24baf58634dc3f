/**
 * An error that the operator has to correct before the service can start, such as a setting, port, folder or
 * certificate. The message has one sentence that says what is wrong, and one that says what to do. It is printed
 * without a stack trace, and the process ends with exit code 1.
 */
export class StartupError extends Error {
  override readonly name = 'StartupError';
  /** Stable, so that tests and programs can rely on it. */
  readonly code: StartupErrorCode;

  constructor(code: StartupErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

export type StartupErrorCode =
  | 'CONFIG_INVALID'
  | 'PORT_IN_USE'
  | 'PORT_FORBIDDEN'
  | 'ADDRESS_UNAVAILABLE'
  | 'FOLDER_FORBIDDEN'
  | 'FOLDER_INVALID'
  | 'FOLDER_VERSION'
  | 'FOLDER_IN_USE'
  | 'STORE_MISMATCH'
  | 'CLOCK_WRONG'
  | 'TLS_INVALID'
  | 'START_FAILED';

type SystemError = NodeJS.ErrnoException & { readonly port?: number; readonly address?: string };

/**
 * Converts any error that occurred during the start.
 * @param settingOf returns the setting of a port, so that the message can say what to change
 */
export function toStartupError(
  error: unknown,
  settingOf: (port: number) => string | undefined = () => undefined,
): StartupError {
  if (error instanceof StartupError) return wasPort(error) ? toStartupError(error.cause, settingOf) : error;
  if (!(error instanceof Error)) return new StartupError('START_FAILED', String(error));
  const { code, port, address, path, syscall, message } = error as SystemError;
  const failure = (kind: StartupErrorCode, text: string) => new StartupError(kind, text, { cause: error });
  if (port !== undefined && (syscall === 'listen' || syscall === 'bind' || code === 'EADDRINUSE')) {
    const where = address && address !== '::' && address !== '0.0.0.0' ? `Port ${port} on ${address}` : `Port ${port}`;
    const setting = settingOf(port);
    const change = setting ? `choose another with ${setting}` : 'choose another port';
    if (code === 'EADDRINUSE')
      return failure('PORT_IN_USE', `${where} is already in use. Stop the program that listens there, or ${change}.`);
    if (code === 'EACCES')
      return failure(
        'PORT_FORBIDDEN',
        `${where} can't be opened by this user. Ports below 1024 need a privilege: ${change}.`,
      );
    const advice = 'Check the host setting: it must be an address of this machine.';
    return failure('ADDRESS_UNAVAILABLE', `${where} can't be opened (${code}). ${advice}`);
  }
  if (path && (code === 'EACCES' || code === 'EPERM' || code === 'EROFS')) {
    const advice = 'Give this user access to it, or choose another directory.';
    return failure('FOLDER_FORBIDDEN', `No permission for ${path} (${code}). ${advice}`);
  }
  return failure('START_FAILED', oneLine(message));
}

/**
 * Whether the error comes from a failed `listen`. Its message may have been written without knowledge of the settings.
 */
function wasPort({ cause }: StartupError): boolean {
  return cause instanceof Error && (cause as SystemError).port !== undefined;
}

/** Puts a text of several lines on one line. */
export function oneLine(text: string): string {
  return text.replace(/\s*\n\s*/g, ' ').trim();
}
