import manifest from '../package.json' with { type: 'json' };

/** The version of SignalDB, which all of its packages and services share. */
export const programVersion: string = manifest.version;
