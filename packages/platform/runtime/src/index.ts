export { browserGuardOf } from './browser-guard.ts';
export { type Command, type CommandDefinition, defineCommand, programCall } from './commands.ts';
export {
  type AuthConfig,
  authConfig,
  commonConfig,
  controlPlaneConfig,
  tlsConfig,
} from './config/common.ts';
export { connectionAge, keepAliveOf } from './config/connection-age.ts';
export { advertisedHost, type ConfigSchema, defineConfig, host, path, port, secret, z } from './config/define.ts';
export { type DescribeConfigOptions, describeConfig, describeFlags } from './config/describe.ts';
export { type ConfigLeaf, configLeaves } from './config/leaves.ts';
export { callerDir, type LoadConfigOptions, loadConfig } from './config/load.ts';
export { fromBudget, type WithMemory } from './config/memory.ts';
export { nearest } from './config/nearest.ts';
export { parseBoolean, parseList } from './config/source.ts';
export { stopDelay } from './config/stop-delay.ts';
export { type DataFolder, type OpenDataFolderOptions, openDataDir, openDataFolder } from './data-folder.ts';
export { diskProblem, freeDiskBytes } from './disk-space.ts';
export { editDistance } from './edit-distance.ts';
export { type FileLock, lockFile } from './file-lock.ts';
export { InputError } from './input/input-error.ts';
export { decodeText, readTextFile } from './input/text-file.ts';
export { parseAmount } from './input/units.ts';
export { operatorYamlLimits } from './input/yaml-syntax.ts';
export { parseYaml, plainYaml, type YamlNode } from './input/yaml-tree.ts';
export { hideFolders } from './logging/hide-folders.ts';
export { createLogger, type Logger, type LoggerOptions } from './logging/logger.ts';
export { MemoryBudget, type MemoryConsumer } from './memory/budget.ts';
export type { MemoryGuard } from './memory/guard.ts';
export { acceptsGzip, compressResponse } from './monitoring/compress-response.ts';
export { createMetrics, type Metrics, type MetricsOptions } from './monitoring/metrics.ts';
export { createOpsServer, type OpsServer, type OpsServerOptions } from './monitoring/ops-server.ts';
export { createProbe, type Probe, type ProbeCheck, type ProbeOptions } from './monitoring/probe.ts';
export { createReadiness, type Readiness, type ReadinessCheck, type ReadinessReport } from './monitoring/readiness.ts';
export { isLoopback } from './open-listeners.ts';
export { runService, type ServiceContext, type ServiceDefinition } from './run-service.ts';
export { createShutdown, type Shutdown } from './shutdown.ts';
export { oneLine, StartupError, type StartupErrorCode, toStartupError } from './startup-error.ts';
export { loadTlsMaterial, readAuthorities, type TlsFiles, type TlsMaterial } from './tls/tls.ts';
export { type WatchedFiles, type WatchFilesOptions, watchFiles } from './tls/watched-files.ts';
export { type WatchedTls, type WatchTlsOptions, watchTls } from './tls/watched-tls.ts';
export { programVersion } from './version.ts';
export { WakeUp } from './wake-up.ts';
