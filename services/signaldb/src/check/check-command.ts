import { clientConfig, clientTls, credentialsOf, print, serverUrl } from '@signaldb/operations';
import { defineCommand, defineConfig, z } from '@signaldb/runtime';
import { signaldbConfig } from '../config.ts';
import { flightUrlSetting, hasTls, routerUrl } from '../endpoint.ts';
import { roundTrip } from './round-trip.ts';

/** `signaldb check`: what `helm test` runs. */
export const check = defineCommand({
  name: 'check',
  description: 'writes a trace and reads it back by id, by search and by SQL',
  config: defineConfig({
    ...signaldbConfig.shape,
    otlpUrl: z
      .string()
      .optional()
      .describe('OTLP over HTTP, such as http://host:4318. Default: that of the server’s settings'),
    tempoUrl: z
      .string()
      .optional()
      .describe('Tempo API, such as http://host:3200. Default: that of the server’s settings'),
    flightUrl: flightUrlSetting,
    tenant: z
      .string()
      .optional()
      .describe('Tenant that gets the trace. Default: the account’s only tenant, or "default"'),
    ...clientConfig,
  }),
  shows: ['tls.caFile', 'dataDir'],
  run({ config }) {
    const { host, otlpHttpPort: port } = config.acceptor;
    return roundTrip({
      otlpUrl: serverUrl(config.otlpUrl, { protocol: 'http', host, port, hasTls: hasTls(config) }),
      tempoUrl: routerUrl('http', config.tempoUrl, config),
      flightUrl: routerUrl('grpc', config.flightUrl, config),
      tenant: config.tenant,
      credentials: credentialsOf(config),
      ...clientTls(config),
      print,
    });
  },
});
