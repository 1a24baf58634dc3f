// The process that runs the SQL of one tenant. If a query uses too much memory, hangs or crashes, only this process is
// affected. `sandbox.ts` starts it.

// A terminal sends SIGINT to all of its processes, and service managers do the same with SIGTERM. The querier ends this
// process when its queries are finished.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
// The querier has ended. An orderly exit would wait for DuckDB's threads, which may take long.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
// The first thread loads DuckDB and Arrow while this one does. Messages wait until they have a listener.
await import('./row-threads.ts');
await import('./serve-sql.ts');
