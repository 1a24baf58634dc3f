/** What each suite in `suites/` can use. */
export interface SuiteContext {
  /** A folder outside of the repository that is kept between runs. Everything in it is named by its version. */
  readonly cacheDir: string;
  /** Whether a long suite should run only its short form, as in `.ci/run`. */
  readonly isShort?: boolean;
  log(line: string): void;
}

/** The exports of a file in `suites/`. */
export interface Suite {
  readonly name: string;
  /** Environment variables with the paths of what the suite can't install, and what each has to name. */
  readonly needs?: Readonly<Record<string, string>>;
  /** Throws if something is wrong. */
  run(context: SuiteContext): Promise<void>;
}

/** The exit status of `npm run test:interop` if no suite failed, but one lacked what it `needs`. */
export const notRunStatus = 3;
