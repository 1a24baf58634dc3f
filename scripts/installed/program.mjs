// The compiled program, as signaldb.mjs starts it. That process can't pass on SIGKILL. So this one kills itself when
// their pipe closes, instead of keeping the ports and the data folder.
import { enableCompileCache } from 'node:module';
import { Socket } from 'node:net';
import { isAbsolute, join } from 'node:path';

const die = () => process.kill(process.pid, 'SIGKILL');
new Socket({ fd: 3 }).on('close', die).on('error', die).resume().unref();

// V8's compiled code is kept for the next start. Not in the directory for temporary files, to which other users can write.
const { XDG_CACHE_HOME, HOME = '' } = process.env;
const cacheDir = XDG_CACHE_HOME || join(HOME, '.cache');
if (isAbsolute(cacheDir)) enableCompileCache(join(cacheDir, 'signaldb', 'compiled'));

await import('../../dist/signaldb/main.js');
