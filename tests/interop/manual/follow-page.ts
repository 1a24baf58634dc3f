// Follows a page of the manual from top to bottom. The first line of each code block says what to do with it:
//
//   sh                    runs the commands, which have to succeed
//   sh retry              repeats them until they print what the page shows
//   sh terminal=NAME      presses Ctrl-C in that terminal, and starts the commands there
//   text                  is the whole output of the commands before it; without this block, they may print nothing
//   text sizes            is the same, but the numbers of files and bytes may differ
//   text terminal=NAME    waits until that terminal shows these lines
//   LANGUAGE file=NAME    saves the file
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defaultPorts } from '../../system/ports.ts';
import { firstAnswer } from '../../system/until.ts';
import { root, userEnvironment } from '../packages/project.ts';
import type { SuiteContext } from '../suite.ts';
import { Terminal } from './terminal.ts';

interface Block {
  readonly language: string;
  readonly options: URLSearchParams;
  readonly text: string;
}

const waitMsMax = 180_000;
/** The working directory in the pages' output. */
const shownDir = '/srv/trial';

function blocksOf(page: string): Block[] {
  return Array.from(page.matchAll(/^```(\w*)([^\n]*)\n(.*?)^```/gms), ([, language, options, text]) => ({
    language: language!,
    options: new URLSearchParams(options!.replaceAll(' ', '&')),
    text: text!,
  }));
}

/** Replaces what differs between runs: the directory, times and SignalDB's version. */
function normalize(output: string, dir: string, shown?: Block): string {
  const text = output
    .replaceAll(dir, shownDir)
    .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME')
    .replace(/SignalDB \d\S+/g, 'SignalDB VERSION')
    .replace(/[ \r]+$/gm, '')
    .trim();
  return shown?.options.has('sizes') ? text.replace(/\d+ (file|byte)s?/g, 'N $1s') : text;
}

/** The pages use the default ports, and their commands must never reach a developer's own server. */
async function requireFreePorts(): Promise<void> {
  for (const port of [defaultPorts.routerHttp, defaultPorts.flowctlGrpc, defaultPorts.otlpGrpc]) {
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening').catch((cause) => {
      throw new Error(`This suite needs port ${port}. Stop the program that uses it.`, { cause });
    });
    await once(server.close(), 'close');
  }
}

/** Shell functions that let `npm` and `signaldb` use this checkout from any directory. */
function checkoutCommands(): string {
  const program = String(execFileSync(process.execPath, [join(root, 'scripts/compiled-program.ts')])).trim();
  return `npm() { command npm --prefix "${root}" "$@"; }; signaldb() { "${process.execPath}" "${program}" "$@"; }`;
}

/** Follows a page in an empty directory. Rejects if a command fails, or doesn't print what the page shows. */
export async function followPage(path: string, { log }: SuiteContext): Promise<void> {
  const blocks = blocksOf(await readFile(join(root, path), 'utf8'));
  assert.notEqual(blocks.length, 0, `${path} has no code blocks`);
  await requireFreePorts();
  // The terminals don't get this process's signals, but they are killed when it exits.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
  const functions = checkoutCommands();
  const dir = await realpath(await mkdtemp(join(tmpdir(), 'signaldb-manual-')));
  const start = (commands: string) => new Terminal(`${functions}\n${commands}`, { cwd: dir, env: userEnvironment });
  const terminals = new Map<string, Terminal>();

  async function checkCommands(commands: string, shown?: Block): Promise<void> {
    const terminal = start(commands);
    assert.equal(await terminal.ended, 0, `${commands}failed:\n${terminal.output}`);
    assert.equal(normalize(terminal.output, dir, shown), normalize(shown?.text ?? '', dir, shown));
  }

  async function checkTerminal(name: string, lines: string): Promise<void> {
    const { output } = terminals.get(name)!;
    assert.ok(normalize(output, dir).includes(normalize(lines, dir)), `Expected:\n${lines}Printed:\n${output}`);
  }

  try {
    while (blocks.length > 0) {
      const { language, options, text } = blocks.shift()!;
      const file = options.get('file');
      const terminal = options.get('terminal');
      log(file ?? text.split('\n')[0]!);
      if (file) await writeFile(join(dir, file), text);
      else if (terminal && language === 'text') await firstAnswer(() => checkTerminal(terminal, text), waitMsMax);
      else if (language !== 'sh') assert.fail(`${path} has a block that nothing checks:\n${text}`);
      else if (terminal) {
        await terminals.get(terminal)?.interrupt();
        terminals.set(terminal, start(text));
      } else {
        const hasOutput = blocks[0]?.language === 'text' && !blocks[0].options.has('terminal');
        const shown = hasOutput ? blocks.shift() : undefined;
        if (options.has('retry')) await firstAnswer(() => checkCommands(text, shown), waitMsMax);
        else await checkCommands(text, shown);
      }
    }
  } finally {
    for (const terminal of [...terminals.values()].reverse()) await terminal.interrupt();
    await rm(dir, { recursive: true, force: true });
  }
}
