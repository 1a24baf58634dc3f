import { readFile } from 'node:fs/promises';

const TIMEOUT_MS = 30_000;

/** Loads the rule that fires for the shop's fault. Returns what to tell the user, also if SignalDB rejects it. */
export async function loadRules(http: string): Promise<string> {
  try {
    const response = await fetch(`${http}/api/rules?namespace=demo`, {
      method: 'POST',
      body: await readFile(new URL('rules.yaml', import.meta.url), 'utf8'),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    if (!response.ok) throw new Error(await response.text());
    return `The rule PaymentsFail watches the shop: ${http}/#/alert?name=PaymentsFail`;
  } catch (error) {
    const reason = (error as Error).message.trim();
    return `The demo's rule is not loaded (${reason}). To load it: signaldb rules load --namespace demo deploy/demo/rules.yaml`;
  }
}
