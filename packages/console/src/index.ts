export { consoleFile } from './files.ts';
export { consolePage } from './page.ts';
