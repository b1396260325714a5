// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { MusterError, Retry, toMusterError } from './errors.js';
import { Lane } from './lane.js';
import { rotate } from './node.js';
import { backoff, now, pause } from './time.js';

/** @import { Logger } from '../index.js' */
/** @import { Node, Request, Response } from './node.js' */
/** @typedef {Record<string, any>} Json */
/** @typedef {{ body: Json, sentAt: number }} Answer */

const TRANSIENT = new Set(['UNAVAILABLE', 'UNKNOWN_OUTCOME', 'TOO_OLD', 'STALE_TERM', 'REQUEST_TIMEOUT']);

/** From here on, the revision tells which of two restores of one day is the later one. */
const CLOCK_REVISIONS = 1e10;

/** The older its position, the sooner an automatic key counts as forgotten. */
const POSITION_LIFETIME = 10_000;

const AT_CEILING = /^keyspace \S+ has \d+ numbers available now/;

/**
 * A template tag that escapes the names in a path.
 * @param {TemplateStringsArray} parts
 * @param {string[]} names
 */
export function path(parts, ...names) {
  if (!names.every((name) => typeof name === 'string' && /[^.]/.test(name))) {
    throw new TypeError(`${String.raw(parts, ...names)}: a name is missing, or is no string`);
  }
  return String.raw(parts, ...names.map(encodeURIComponent));
}

/** Chooses nodes and repeats requests. */
export class Transport {
  lastFailure = 'no answer yet';
  /** Without bounds, a burst makes a slow node miss every time limit, and each repetition adds to its load. */
  lanes = {
    calls: new Lane(8),
    views: new Lane(8),
    leases: new Lane(16),
    locks: new Lane(Infinity),
    /** These requests do not keep the process alive. */
    reserves: new Lane(8),
  };
  answeredAt = -Infinity;
  #epoch = { id: '', ordinal: 1, revision: 0 };
  #position = { text: '', seenAt: -Infinity };
  #token;

  /** @param {{ nodes: Node[], token: () => string | undefined, timeout: number, logger: Logger }} options */
  constructor({ nodes, token, timeout, logger }) {
    this.nodes = rotate(nodes);
    this.timeout = timeout;
    this.logger = logger;
    this.#token = token;
  }

  get epochId() {
    return this.#epoch.id;
  }

  /**
   * Returns the node that has not failed for the longest time.
   * @param {Node} [avoided] is returned only if there is no other
   */
  choose(avoided) {
    const nodes = this.nodes.filter((node) => node !== avoided || this.nodes.length === 1);
    return nodes.reduce((best, node) => (node.failedAt < best.failedAt ? node : best));
  }

  /**
   * Asks one node after the other.
   * @param {string} method
   * @param {string} path
   * @param {object} [options]
   * @param {Json} [options.body]
   * @param {string} [options.key] for a write that must not be executed twice
   * @param {number} [options.timeout] for all attempts
   * @param {number} [options.wait] the time for which the request asks a node to wait
   * @param {number} [options.patience] how much longer a node may be silent
   * @param {AbortSignal} [options.signal]
   * @param {keyof Transport['lanes']} [options.lane]
   * @returns {Promise<Answer>}
   */
  async call(method, path, { body, key, timeout = this.timeout, wait = 0, patience = 1000, signal, lane } = {}) {
    let deadline = now() + timeout;
    const request = { method, path, headers: key ? { 'idempotency-key': key } : {}, body: JSON.stringify(body), signal };
    let error;
    let uncertain = false;
    for (let failures = 1, limit = patience; now() < deadline; failures++) {
      // An attempt that begins at the last moment would only cost a connection.
      const queuedAt = now();
      const left = lane === 'leases' ? Infinity : deadline - queuedAt;
      const leave = await this.lanes[lane ?? 'calls'].turn(signal, left - Math.min(limit, left / 2));
      let [node] = this.nodes;
      const ref = lane !== 'reserves';
      let sentAt = Infinity;
      try {
        // Waiting is free while nodes answer, so that closing removes every instance.
        if (lane === 'leases') deadline += Math.max(0, this.answeredAt - queuedAt);
        if (!leave || now() >= deadline) {
          signal?.throwIfAborted();
          break;
        }
        node = this.choose();
        sentAt = now();
        // After a failover, one silent node must not take the rest of the validity of a lock.
        const share = lane === 'locks' ? Math.max(patience, (deadline - sentAt) / 2) : Infinity;
        const allowed = Math.min(wait + Math.min(limit + node.extraTime, share), deadline - sentAt);
        const response = await this.#send(node, { ...request, patience: allowed, ref });
        const answer = await readJson(response);
        node.hasAnswered ||= Boolean(answer.epochId);
        if (response.status === 401) node.disconnect(); // A new connection may have a renewed certificate.
        if (response.status !== 200 || !answer.epochId) throw refusal(response, answer);
        this.checkEpoch(answer);
        node.served();
        this.answeredAt = now();
        this.#position = { text: `${answer.epochId}:${answer.revision}`, seenAt: sentAt };
        return { body: answer, sentAt };
      } catch (failure) {
        signal?.throwIfAborted();
        if (!(failure instanceof Retry)) {
          // An unexpected exception may have come after the request was sent.
          uncertain ||= sentAt < Infinity && !(failure instanceof MusterError);
          error = toMusterError(failure);
          break;
        }
        uncertain ||= failure.uncertain;
        if (key?.startsWith('muster-auto:') && AT_CEILING.test(failure.message)) {
          // The registry has stored this refusal as the result of all attempts with the key.
          request.headers = { 'idempotency-key': key.replace(/[^:]+$/, randomUUID()) };
          uncertain = false;
        }
        error = this.failed(node, failure);
        if (now() - sentAt > wait + limit / 2) limit *= 1.5; // All nodes may be slow.
        const waited = lane === 'locks' ? now() - sentAt : 0;
        const delay = this.pauseAfter(failure) + Math.max(0, backoff(failures, patience) - waited);
        if (now() + delay >= deadline) break;
        leave?.();
        await pause(delay, signal, ref);
      } finally {
        leave?.();
      }
    }
    error ??= new MusterError('UNAVAILABLE', 'the time was over before a node was asked; earlier calls may be waiting');
    if (!key || !uncertain) throw error;
    const message = `${method} ${path} may be executed, now or later: ${error.message}`;
    throw new MusterError('UNKNOWN_OUTCOME', message, { cause: error });
  }

  /**
   * Posts with an automatic key if a recent answer has shown a position, and otherwise with an ordinary key.
   * @param {string} path
   * @param {{ body: Json, signal?: AbortSignal }} options
   * @param {number} deadline
   */
  async writeOnce(path, options, deadline) {
    if (now() - this.#position.seenAt < POSITION_LIFETIME) {
      try {
        const key = `muster-auto:${this.#position.text}:${randomUUID()}`;
        return await this.call('POST', path, { ...options, key, timeout: deadline - now() });
      } catch (error) {
        // After an uncertain attempt, the code is UNKNOWN_OUTCOME.
        if (!(error instanceof MusterError) || error.code !== 'NOT_RETAINED') throw error;
      }
    }
    return this.call('POST', path, { ...options, key: randomUUID(), timeout: deadline - now() });
  }

  /**
   * Yields the fields of each server-sent event. A comment is the field with the empty name.
   * @param {Node} node
   * @param {string} lastId
   * @param {Omit<Request, 'method' | 'headers'>} request
   * @param {() => void} onOpen
   * @returns {AsyncGenerator<Record<string, string>>}
   */
  async *stream(node, lastId, request, onOpen) {
    const headers = { accept: 'text/event-stream', 'last-event-id': lastId };
    const patience = request.patience + node.extraTime;
    const response = await this.#send(node, { ...request, method: 'GET', headers, patience });
    if (response.status !== 200) throw refusal(response, await readJson(response));
    node.hasAnswered = true;
    node.served();
    onOpen();
    let rest = '';
    for await (const chunk of response.chunks) {
      rest += chunk;
      if (!chunk.includes('\n')) continue;
      const events = rest.split('\n\n');
      rest = events.pop() ?? '';
      for (const event of events) yield Object.fromEntries(event.split('\n').map((line) => line.split(/: ?(.*)/s)));
    }
  }

  /**
   * Takes note of a failed attempt. Returns the error for a caller that gives up.
   * @param {Node} node
   * @param {Retry} retry
   */
  failed(node, retry) {
    const hint = node.hasPort || node.hasAnswered ? '' : ' (the endpoint has no port; that of a node is 7442 by default)';
    this.lastFailure = `${node.url}: ${retry.message}${hint}`;
    this.logger.debug(this.lastFailure);
    if (retry.nodeFull) node.failedAt = now(); // The connections stay, because a full node admits no new ones.
    if (retry.after) return new MusterError('LIMIT', this.lastFailure);
    if (retry.tlsRefused) node.failedAt = now();
    else node.fail();
    return new MusterError('UNAVAILABLE', `no node serves; the last one was ${this.lastFailure}`);
  }

  /**
   * Returns the least time until the next attempt. Call `failed` first.
   * @param {Retry} retry
   */
  pauseAfter({ after, nodeFull }) {
    return nodeFull ? Math.max(0, this.choose().failedAt + after - now()) : after;
  }

  /**
   * Follows a restore, and never goes back to the cluster that it has replaced.
   * @param {Json} answer
   */
  checkEpoch({ epochId: id, epochOrdinal: ordinal, revision }) {
    if (id === this.#epoch.id) return;
    const epoch = { id, ordinal, revision: revision >= CLOCK_REVISIONS ? revision : 0 };
    if ((epoch.ordinal - this.#epoch.ordinal || epoch.revision - this.#epoch.revision) < 0) {
      throw new Retry('it has no cluster yet, or one that a restore has replaced', { uncertain: true });
    }
    this.#epoch = epoch;
  }

  /**
   * @param {Node} node
   * @param {Request} request
   */
  #send(node, request) {
    request.signal?.throwIfAborted();
    const token = this.#token();
    const headers = { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) };
    return node.send({ ...request, headers: { ...headers, ...request.headers } });
  }
}

/**
 * @param {Response} response
 * @returns {Promise<Json>}
 */
async function readJson({ chunks }) {
  const body = await text(chunks);
  try {
    return JSON.parse(body) ?? {};
  } catch {
    return {};
  }
}

/**
 * @param {Response} response
 * @param {Json} body
 */
function refusal({ status, retryAfter }, body) {
  const fromNode = body.code && body.hint;
  const message = fromNode ? body.message : `HTTP ${status}, not from Muster`;
  if (status === 429 && (retryAfter || !fromNode)) {
    return new Retry(message, { after: Number(retryAfter) * 1000 || 1000, nodeFull: Boolean(body.tryAnotherNode) });
  }
  if (!fromNode || TRANSIENT.has(body.code)) return new Retry(message, { uncertain: !fromNode || status === 504 });
  // The message about a missing permission contains its hint.
  const needsHint = status === 403 && body.kind !== 'MISSING_PERMISSION';
  return new MusterError(body.code, needsHint ? `${message}; ${body.hint}` : message);
}
