import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import axe from 'axe-core';
import { type Browser, chromium, type Page } from 'playwright-core';

export async function startBrowser(): Promise<Browser> {
  const folders = (process.env.PATH ?? '').split(delimiter);
  const candidates = ['chromium', 'chromium-browser', 'google-chrome'].flatMap((name) =>
    folders.map((folder) => join(folder, name)),
  );
  const executablePath = process.env.CHROMIUM ?? candidates.find((path) => existsSync(path));
  if (!executablePath)
    throw new Error('Chromium is not on the PATH: install it (apt-get install chromium), or set CHROMIUM to its path');
  const args = [
    '--disable-gpu',
    '--disable-quic',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
  ];
  return chromium.launch({ executablePath, args });
}

const desktop = { width: 1440, height: 900 };
export const phone = { width: 390, height: 844 };

/** A tab with its own storage. It collects the browser's errors. */
export class Tab {
  readonly page: Page;
  readonly #origin: string;
  #errors: string[] = [];

  static async open(browser: Browser, origin: string): Promise<Tab> {
    const context = await browser.newContext({
      viewport: desktop,
      colorScheme: 'dark',
      timezoneId: 'Europe/Berlin',
    });
    context.setDefaultTimeout(120_000);
    return new Tab(await context.newPage(), origin);
  }

  private constructor(page: Page, origin: string) {
    this.page = page;
    this.#origin = origin;
    page.on(
      'console',
      (message) => message.type() === 'error' && this.#errors.push(`${message.text()} ${message.location().url}`),
    );
    page.on('pageerror', (error) => this.#errors.push(String(error.stack)));
  }

  async visit(path: string, params: Record<string, string> = {}): Promise<void> {
    await this.page.goto(`${this.#origin}/#/${path}?${new URLSearchParams(params)}`);
  }

  /** Waits for a text to be shown. */
  sees(text: string | RegExp): Promise<void> {
    return this.page.getByText(text).filter({ visible: true }).first().waitFor();
  }

  click(role: 'button' | 'link' | 'option', name: string | RegExp): Promise<void> {
    return this.page.getByRole(role, { name, exact: true }).filter({ visible: true }).first().click();
  }

  /** Saves a picture, if CONSOLE_SCREENSHOTS names a directory. */
  async screenshot(name: string): Promise<void> {
    const folder = process.env.CONSOLE_SCREENSHOTS;
    if (folder) await this.page.screenshot({ path: join(folder, `${name}.png`) });
  }

  /** Waits until everything is loaded and drawn. */
  async settled(): Promise<void> {
    do {
      await this.page.locator('.progress, .editor:empty').first().waitFor({ state: 'detached' });
      await this.page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    } while ((await this.page.locator('.progress').count()) > 0);
  }

  /**
   * Checks the view with axe-core, dark on a desktop and light on a phone, and the browser's log since the last check.
   * A browser logs each rejected request, so `refusal` names the status that the view expects.
   */
  async check(name: string, refusal?: number): Promise<void> {
    await this.settled();
    if (!(await this.page.evaluate('"axe" in window'))) await this.page.evaluate(axe.source);
    const findings: string[] = [];
    const before = this.page.viewportSize()!;
    for (const [device, size] of Object.entries({ desktop, phone })) {
      await this.page.setViewportSize(size);
      await this.settled();
      await this.screenshot(`${name}-${device}`);
      const options = JSON.stringify({ resultTypes: ['violations'], preload: false });
      const { violations } = await this.page.evaluate<axe.AxeResults>(`axe.run(${options})`);
      for (const { id, nodes } of violations)
        findings.push(`${device}: ${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`);
      const isTooWide =
        "[...document.querySelectorAll('html, main, .panel')].find((e) => e.scrollWidth > e.clientWidth + 1)";
      const wide = await this.page.evaluate<string | undefined>(`${isTooWide}?.outerHTML.slice(0, 150)`);
      if (wide) findings.push(`${device}: the content is wider than ${wide}`);
      await this.page.evaluate(`document.querySelector('[title="Switch the theme"]')?.click()`);
    }
    await this.page.setViewportSize(before);
    await this.settled();
    const errors = this.#errors.splice(0).filter((error) => !error.includes(`status of ${refusal}`));
    const failures = refusal ? [] : await this.page.locator('.state.failed').allTextContents();
    assert.deepEqual([...errors, ...failures, ...findings], [], `the view "${name}" has faults`);
  }
}
