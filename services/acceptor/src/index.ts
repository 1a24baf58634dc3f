export { type Acceptor, createAcceptor } from './acceptor.ts';
export { acceptorConfig } from './config.ts';
export { walCommands } from './wal/wal-commands.ts';
