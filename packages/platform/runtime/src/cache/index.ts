export { Cache, type Charge } from './cache.ts';
export { type CacheUsage, cacheUsage, reportCaches } from './cache-usage.ts';
