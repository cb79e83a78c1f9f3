// The oldest Node.js that swarm-drill runs on. Its start imports this file, so an old Node.js must be able to parse it.

/** Earlier ones stop after the first frame of a zstd file, or read a truncated one, without an error. package.json repeats it. */
export const OLDEST_NODE = { major: 26, minor: 10 };

/** E.g. for `Install Node.js 26.10 or newer`. */
export const NEEDED_NODE = `Node.js ${OLDEST_NODE.major}.${OLDEST_NODE.minor} or newer`;

/** @param {new (message: string) => Error} Failure what it throws for a Node.js that is too old */
export function requireNode(Failure = Error) {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (major > OLDEST_NODE.major || (major === OLDEST_NODE.major && minor >= OLDEST_NODE.minor)) return;
  throw new Failure(
    `expected ${NEEDED_NODE}, got ${process.versions.node}\n` +
      'what to do: Install a current Node.js from https://nodejs.org.',
  );
}
