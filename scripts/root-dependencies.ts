/** The parts of a package.json that say what it needs at run time. */
export interface RuntimeManifest {
  readonly name: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

const program = '@signaldb/signaldb';

/**
 * The installed command is compiled from the workspace's packages, and finds what they need from npm through the root
 * package.json. Returns one line for each dependency that is missing there, has another version, or isn't needed.
 */
export function rootDependencyFaults(root: RuntimeManifest, workspace: readonly RuntimeManifest[]): string[] {
  const byName = new Map(workspace.map((manifest) => [manifest.name, manifest]));
  const own = new Set([program]);
  const needed = new Map<string, string>();
  for (const name of own) {
    for (const [used, version] of Object.entries(byName.get(name)?.dependencies ?? {})) {
      if (byName.has(used)) own.add(used);
      else needed.set(used, version);
    }
  }
  const listed = root.dependencies ?? {};
  return [
    ...[...needed]
      .filter(([name, version]) => listed[name] !== version)
      .map(([name, version]) => `package.json: the installed command needs "${name}": "${version}" in dependencies`),
    ...Object.keys(listed)
      .filter((name) => !needed.has(name))
      .map((name) => `package.json: the installed command doesn't need "${name}"; remove it from dependencies`),
  ];
}
