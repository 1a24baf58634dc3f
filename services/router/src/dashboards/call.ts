// What the handlers of dashboards, folders and annotations share.
import type { Account, Team } from '@signaldb/access';
import { readJson } from '@signaldb/dashboard-files';
import { GrpcError, Status } from '@signaldb/grpc';
import type { DashboardLibrary, DashboardStore, DocumentStore } from '@signaldb/protocol';
import { decodeText, InputError } from '@signaldb/runtime';
import type { FastifyReply } from 'fastify';
import type { z } from 'zod';
import { type QueryString, reject } from '../http/params.ts';

/** A request of an account that may make it. */
export interface Call {
  readonly reply: FastifyReply;
  readonly tenant: string;
  readonly account: Account;
  /** The account's name. */
  readonly author: string;
  /** The parameters in the path. */
  readonly params: { readonly uid?: string; readonly id?: string; readonly version?: string };
  readonly query: QueryString;
  readonly body: Buffer;
  readonly store: DashboardStore;
  readonly library: DashboardLibrary;
  readonly documents: DocumentStore;
  readonly teams: readonly Team[];
}

/** Responds with 404. */
export function notFound(what: string): never {
  throw new GrpcError(Status.NOT_FOUND, `${what} not found`);
}

/** Responds with 400, and names the first invalid field. */
export function checked<S extends z.ZodType>(schema: S, json: unknown): z.output<S> {
  const { data, error } = schema.safeParse(json);
  const issue = error?.issues[0];
  return issue ? reject(`invalid ${issue.path.join('.') || 'body'}: ${issue.message}`) : data!;
}

/** Parses a JSON body. */
export function bodyOf<S extends z.ZodType>({ body }: Call, schema: S): z.output<S> {
  try {
    return checked(schema, readJson(decodeText(body)));
  } catch (error) {
    if (error instanceof InputError && !error.line) reject(`the body ${error.message}`);
    throw error;
  }
}

/** All values of a parameter. */
export const valuesOf = (query: QueryString, name: string): string[] => [query[name] ?? []].flat();

/** One page of a list. Pages count from 1. */
export const pageOf = <T>(all: readonly T[], limit: number, page: number): T[] =>
  all.slice(Math.max(0, page - 1) * limit, Math.max(1, page) * limit);

/** A title as a part of a URL. */
export const slugOf = ({ uid, title }: { readonly uid: string; readonly title: string }): string =>
  encodeURIComponent((title.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [uid]).join('-'));
