import { expect, it } from '@jest/globals';
import { inOrder } from './keep-former-files.ts';

it('moves the identity of a node before its log, and nothing that others have stored', () => {
  expect(inOrder(['replicated', 'lost+found', 'node.json', 'replaced-2026'])).toEqual(['node.json', 'replicated']);
});
