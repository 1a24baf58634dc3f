import { createServer, request as send } from 'node:http';
import { listen } from './provider.ts';

/** A reverse proxy that serves the console under a path, and gives each request to the next of several routers. */
export async function startProxy() {
  const routerPorts: number[] = [];
  const urls: string[] = [];
  const server = createServer((request, response) => {
    const { method, headers, url = '' } = request;
    const port = routerPorts[urls.push(url) % routerPorts.length];
    const path = url.replace(/^\/signaldb/, '');
    const forwarded = send({ host: '127.0.0.1', port, method, path, headers, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers)),
    );
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
  const base = `${await listen(server)}/signaldb`;
  return { base, routerPorts, urls, [Symbol.dispose]: () => server.close().closeAllConnections() };
}
