import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from '@jest/globals';
import { scriptFiles } from './script-files.ts';

it('finds scripts by their extension or interpreter, but not installed ones', () => {
  const root = mkdtempSync(join(tmpdir(), 'signaldb-scripts-'));
  const files = {
    'a/b.py': '',
    'a/data/c.go': '',
    'd.sh': '',
    '.ci/run': '#!/usr/bin/env bash\n',
    tool: '#!/usr/bin/python3 -u\n',
    launcher: '#!/usr/bin/env node\n// sh\n',
    LICENSE: 'sh',
    'a/node_modules/e.py': '',
    'data/f.py': '',
  };
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }
    expect(Object.fromEntries(scriptFiles(root))).toEqual({
      'a/b.py': 'python',
      'a/data/c.go': 'go',
      'd.sh': 'shell',
      '.ci/run': 'shell',
      tool: 'python',
    });
  } finally {
    rmSync(root, { recursive: true });
  }
});
