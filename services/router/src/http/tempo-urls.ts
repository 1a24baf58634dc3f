// Tempo's API is also served below /tempo, where its JSON is exactly Tempo's.
const prefix = /^\/+tempo\/+(?=(api\/((v2\/)?(traces|search)|metrics|echo|overrides|status)|ready|status)([/?]|$))/;

/** The URL by which a request below /tempo is routed. Undefined for other URLs. */
export const withoutTempoPrefix = (url = ''): string | undefined =>
  prefix.test(url) ? url.replace(prefix, '/') : undefined;
