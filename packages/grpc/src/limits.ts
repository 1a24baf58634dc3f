import { openFilesMax } from './open-files.ts';

/** Limits on what clients may send. If a limit is the reason for refusing a call, the error names it. */
export interface GrpcLimits {
  /**
   * The size of one request message after decompression. `Infinity` allows everything up to the protocol's limit (4
   * GiB).
   */
  readonly receiveMessageBytesMax: number;
  /**
   * The memory of the requests of all calls: messages that are arriving, waiting for their handler, or belong to a
   * running unary call. No connection or tenant can use all of it, see `RequestMemory`.
   */
  readonly requestBytesMax: number;
  /** A call is ended if its request stops arriving for this time before it is complete. */
  readonly requestStallMsMax: number;
  /** The size of the requests that may wait in one streaming call. Beyond it, flow control slows the client. */
  readonly receiveBufferBytes: number;
  /** The size of the responses that may wait in one call. Beyond it, the handler isn't asked for the next response. */
  readonly sendBufferBytes: number;
  /** The size of all headers of a request. Each counts with 32 additional bytes. */
  readonly headerBytesMax: number;
  /** The size of the URL and the headers of an HTTP/1.1 request. Default: `headerBytesMax`. */
  readonly http1HeaderBytesMax?: number;
  /** The number of headers of a request. */
  readonly headersMax: number;
  /** The number of concurrent calls on all connections. Further calls are refused. */
  readonly callsMax: number;
  /** The number of concurrent calls on one connection. Further calls of the client have to wait. */
  readonly streamsPerConnectionMax: number;
  /**
   * The number of open connections. Beyond it, the oldest idle connection is closed, or the new one if none is idle.
   */
  readonly connectionsMax: number;
  /** HTTP/2's flow-control window of a stream: how much of a call may arrive before its handler asks for it. */
  readonly streamWindowBytes: number;
  /** HTTP/2's flow-control window of a connection. */
  readonly connectionWindowBytes: number;
  /** The largest DATA frame that a client may send. Clients that use it send fewer, larger frames. */
  readonly frameBytesMax: number;
  /**
   * The memory that HTTP/2 may use for one connection, including responses that wait to be sent. Beyond it, new calls
   * are refused, and in the end the connection is closed.
   */
  readonly sessionMemoryMbMax: number;
  /**
   * The time for a connection to send enough bytes to identify its protocol (including the TLS handshake), and then the
   * time for HTTP/2's settings or the headers of the first HTTP/1.1 request.
   */
  readonly handshakeTimeoutMs: number;
  /**
   * How many streams a client may open and reset in a burst before its connection is closed. 33 per second don't count.
   */
  readonly streamResetsBurst: number;
  /**
   * The number of concurrent requests on one HTTP/2 connection before one that needs credentials was accepted. Should be at
   * least 100: clients begin that many before they know the limit (RFC 9113, section 6.5.2). Those beyond it are refused. A
   * client that knows the limit can begin more only by cancelling some of them, which is a known attack (CVE-2023-44487). It
   * is told to stop, and its connection is closed after some seconds in which nothing is read from it.
   */
  readonly unknownClientStreamsMax: number;
  /**
   * How many requests per second a client may begin on one HTTP/2 connection before one that needs credentials was
   * accepted. Beyond it, the server stops reading from the connection for a while.
   */
  readonly unknownClientRequestsPerSecondMax: number;
  /** How many pings a client may send within ten seconds, if it sends little else, before its connection is closed. */
  readonly idlePingsMax: number;
  /** What errors call these limits, if users know them by other names, such as those of a program's settings. */
  readonly names: Readonly<Partial<Record<'receiveMessageBytesMax' | 'requestBytesMax', string>>>;
}

const mebibyte = 1 << 20;

/**
 * The share of the process's open files that one listener may use for connections. The process has several listeners,
 * and it needs files for its data.
 */
const connectionsShareOfFiles = 1 / 16;

export const defaultLimits: GrpcLimits = {
  receiveMessageBytesMax: 64 * mebibyte,
  requestBytesMax: 512 * mebibyte,
  requestStallMsMax: 10_000,
  receiveBufferBytes: mebibyte,
  sendBufferBytes: mebibyte,
  headerBytesMax: 64 << 10,
  headersMax: 256,
  callsMax: 20_000,
  streamsPerConnectionMax: 512,
  connectionsMax: Math.floor(Math.max(100, Math.min(10_000, openFilesMax() * connectionsShareOfFiles))),
  streamWindowBytes: 4 * mebibyte,
  connectionWindowBytes: 16 * mebibyte,
  frameBytesMax: mebibyte,
  sessionMemoryMbMax: 2048,
  handshakeTimeoutMs: 10_000,
  streamResetsBurst: 1000,
  unknownClientStreamsMax: 100,
  unknownClientRequestsPerSecondMax: 150,
  idlePingsMax: 200,
  names: {},
};
