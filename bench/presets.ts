/** Names for runs of `fleet` at other sizes. Flags of the command line follow these, and so override them. */
const presets: Readonly<Record<string, (args: readonly string[]) => string>> = {
  metrics: () => '--series 50000 --minutes 100 --fast --settle 130 --restart',
  logs: () => '--logs --minutes 7 --fast',
  light: (args) =>
    args.includes('--logs')
      ? '--nodes 27 --minutes 20 --during 0 --only none'
      : '--series 100000 --minutes 20 --rounds 0',
};

export const presetNames: readonly string[] = Object.keys(presets);

/** The benchmark and the flags that a name stands for. */
export function withPreset(name: string, args: readonly string[]): [name: string, args: string[]] {
  return presetNames.includes(name) ? ['fleet', [...presets[name]!(args).split(' '), ...args]] : [name, [...args]];
}
