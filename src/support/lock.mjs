// One holder at a time between processes, released by the kernel when the holder dies, however it dies.
// Plain JavaScript without dependencies: start.mjs needs it before anything is installed.
import { createHash } from 'node:crypto';
import { readdir, readFile, unlink } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';

const PAUSE_MS = 25;
/** A child process has the sockets of its parent until its program starts: a lock that was just released may look held this long. */
const FORK_MS = 250;

/**
 * Holds the lock called `path` (any path; nothing is written there) while `body` runs.
 * A listening socket is the lock: only one process can listen on a name, and a dead one doesn't. On Linux the name
 * lives in the abstract namespace, so no file is left behind.
 * @template T
 * @param {string} path
 * @param {() => Promise<T>} body
 * @param {{ waiting?: () => void, signal?: AbortSignal }} [options] `waiting` is called once if another holds it
 * @returns {Promise<T>}
 */
export async function withLock(path, body, options = {}) {
  const server = await takeLock(path, options);
  try {
    return await body();
  } finally {
    server.close();
  }
}

/** Length of a name in the abstract namespace. Some versions of Node.js fill up shorter ones with zeros, which gives two names. */
const ABSTRACT_LENGTH = 108;

/**
 * @param {string} path
 * @param {number} [ticket] of one that waits; without it, the name of the lock itself
 */
function socketName(path, ticket) {
  const digest = createHash('sha256').update(resolve(path)).digest('hex').slice(0, 24);
  const name = `swarm-drill-${digest}${ticket === undefined ? '' : `.${ticket}`}`;
  return process.platform === 'linux'
    ? `\0${name}`.padEnd(ABSTRACT_LENGTH, '-')
    : join(tmpdir(), `${name}.lock`);
}

/**
 * Returns the numbers of those that wait.
 * @param {string} path
 */
async function ticketsOf(path) {
  const isLinux = process.platform === 'linux';
  const names = isLinux ? await readFile('/proc/net/unix', 'latin1') : (await readdir(tmpdir())).join('\n');
  const [start = ''] = /swarm-drill-[\da-f]+/.exec(basename(socketName(path))) ?? [];
  const found = [...names.matchAll(new RegExp(`${start}\\.(\\d+)`, 'g'))].map(([, number]) => Number(number));
  if (isLinux) return found;
  // A file stays when its process dies.
  const areAlive = await Promise.all(found.map((number) => answers(socketName(path, number))));
  return found.filter((_, index) => areAlive[index]);
}

/**
 * Takes the next number of the queue.
 * @param {string} path
 */
async function drawTicket(path) {
  for (;;) {
    const number = Math.max(0, ...(await ticketsOf(path))) + 1;
    const name = socketName(path, number);
    const server = await listen(name);
    if (server) return { number, server };
    // Of one that has died.
    if (!name.startsWith('\0') && !(await answers(name))) await unlink(name).catch(() => {});
  }
}

/**
 * Takes the same lock until the server is closed. Who came first gets it first.
 * @param {string} path
 * @param {{ waiting?: () => void, signal?: AbortSignal }} options
 */
export async function takeLock(path, options) {
  const name = socketName(path);
  const began = performance.now();
  /** @type {{ number: number, server: import('node:net').Server } | undefined} */
  let ticket;
  try {
    for (let reported = false; ;) {
      options.signal?.throwIfAborted();
      const own = ticket?.number ?? Infinity;
      const isNext = (await ticketsOf(path)).every((number) => number >= own);
      const server = isNext ? await listen(name) : undefined;
      if (server) return server;
      ticket ??= await drawTicket(path);
      if (!reported && performance.now() - began > FORK_MS) {
        options.waiting?.();
        reported = true;
      }
      if (!name.startsWith('\0') && !(await answers(name))) await unlink(name).catch(() => {});
      await new Promise((done) => setTimeout(done, PAUSE_MS));
    }
  } finally {
    ticket?.server.close();
  }
}

/**
 * @param {string} name
 * @returns {Promise<import('node:net').Server | undefined>} undefined when another process listens there
 */
function listen(name) {
  return new Promise((done, fail) => {
    const server = createServer((socket) => socket.destroy());
    server.unref();
    server.once('error', (/** @type {NodeJS.ErrnoException} */ error) =>
      error.code === 'EADDRINUSE' ? done(undefined) : fail(error),
    );
    server.listen(name, () => done(server));
  });
}

/**
 * @param {string} name
 * @returns {Promise<boolean>}
 */
function answers(name) {
  return new Promise((done) => {
    const socket = connect(name, () => (socket.destroy(), done(true)));
    socket.once('error', () => done(false));
  });
}
