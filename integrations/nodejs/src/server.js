// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Server } from 'node:http';
import { Server as SecureServer } from 'node:https';
import { now, pause } from './time.js';

/** @import * as net from 'node:net' */
/** @import { Logger } from '../index.js' */
/** @import { Host } from './serve.js' */

/** A connection that was accepted just before the port closed has this time for its first byte. */
const SWEEP = 500;

/**
 * @param {net.Server} server
 * @param {Logger} logger
 * @returns {Host}
 */
export function serverHost(server, logger) {
  /** @type {Set<net.Socket>} */ const sockets = new Set();
  /** @param {net.Socket} socket */
  const track = (socket) => sockets.add(socket.once('close', () => sockets.delete(socket)));
  server.on('connection', track).on('secureConnection', track);
  const http = server instanceof Server || server instanceof SecureServer ? server : undefined;
  const ended = new AbortController();
  server.once('close', () => ended.abort());

  return {
    started: async (signal) => server.listening || once(server, 'listening', { signal }),
    listens: () => server.listening,
    resumes: false,
    async close(grace, hurry) {
      if (!ended.signal.aborted) server.close();
      const start = now();
      while (await pause(Math.min(SWEEP, start + grace - now()), ended.signal)) {
        http?.closeIdleConnections();
        for (const socket of sockets) if (!socket.bytesRead && !socket.bytesWritten) socket.destroy();
        if (now() < start + grace && !hurry.aborted) continue;
        const count = await new Promise((resolve) => server.getConnections((_, open) => resolve(open)));
        const time = Math.round(now() - start);
        if (count) logger.warn(`the server cuts ${count} connection(s), ${time} ms after its port closed (see the option grace)`);
        http?.closeAllConnections(); // Also those from before the call of `serve`.
        for (const socket of sockets) socket.destroy();
        return;
      }
    },
    dispose: () => server.off('connection', track).off('secureConnection', track),
  };
}
