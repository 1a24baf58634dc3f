import { randomBytes } from 'node:crypto';

/**
 * The console's only page, with its Content-Security-Policy. Its addresses are relative, so that a proxy can serve it
 * under a path. The editor adds a style sheet, for which the page has a nonce.
 */
export function consolePage(): { readonly html: string; readonly policy: string } {
  const nonce = randomBytes(16).toString('base64');
  const policy = [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${nonce}'`,
    "img-src 'self' data:",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; ');
  const html = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>SignalDB</title>
<link rel="icon" href="console/icon.svg">
<link rel="stylesheet" href="console/main.css" nonce="${nonce}">
<script type="module" src="console/main.js"></script>
</head>
<body><p class="unloaded">SignalDB's console is loading. It needs JavaScript, and behind a proxy an address that ends with "/".</p></body>
</html>
`;
  return { html, policy };
}
