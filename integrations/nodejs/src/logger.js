// SPDX-License-Identifier: Apache-2.0
import { debuglog, inspect } from 'node:util';

/** @import { Logger } from '../index.js' */

const debug = debuglog('muster');

/** @type {Logger} */
export const DEFAULT_LOGGER = { debug, info: debug, warn: (message) => process.emitWarning(message, 'MusterWarning') };

/**
 * Returns a logger that never throws, so that it cannot end the work that it reports on.
 * @param {Logger} logger
 * @returns {Logger}
 */
export function harmless(logger) {
  /** @type {(level: keyof Logger) => (message: string) => void} */
  const at = (level) => (message) => {
    try {
      logger[level](message);
    } catch (error) {
      DEFAULT_LOGGER.warn(`the logger has failed at "${message}": ${inspect(error)}`);
    }
  };
  return { debug: at('debug'), info: at('info'), warn: at('warn') };
}
