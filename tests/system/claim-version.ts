// Loaded before a service's program (`node --import`), so that it claims the version in a file instead of its own.
import { readFileSync } from 'node:fs';
import manifest from '../../packages/platform/runtime/package.json' with { type: 'json' };

manifest.version = readFileSync(process.env.CLAIMED_VERSION_FILE!, 'utf8');
