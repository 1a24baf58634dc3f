// The commands that people wait for have programs of their own, which scripts/build.ts bundles one by one. So they load
// only the code that they need. The server's program has all commands too, for its help and for flags before a command.

function programFor(args: readonly string[]): Promise<{ run(): Promise<void> }> {
  switch (args[0]) {
    case '--version':
      return args.length === 1 ? import('./programs/version.ts') : import('./programs/server.ts');
    case 'sql':
    case 'promql':
    case 'logql':
    case 'tail':
    case 'traceql':
    case 'trace':
      return import('./programs/query.ts');
    case 'dashboard':
    case 'drop':
    case 'pipelines':
    case 'queries':
    case 'tap':
    case 'usage':
      return import('./programs/api.ts');
    case 'rules':
      return import('./programs/rules.ts');
    case 'load':
      return import('./programs/load.ts');
    case 'status':
      return import('./programs/status.ts');
    case 'tables':
      return import('./programs/tables.ts');
    case 'erase':
      return import('./programs/erase.ts');
    case 'import':
      return import('./programs/import.ts');
    default:
      return import('./programs/server.ts');
  }
}

await (await programFor(process.argv.slice(2))).run();
