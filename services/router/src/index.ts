export { routerConfig } from './config.ts';
export { createRouter, type Router } from './create-router.ts';
export { preloadRouter } from './preload.ts';
