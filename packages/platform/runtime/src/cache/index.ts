export { Cache, type Charge } from './cache.ts';
export { type CacheUsage, cacheIdleDaysMax, cacheUsage, reportCaches } from './cache-usage.ts';
