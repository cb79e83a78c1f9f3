// What keeps the program from starting at all.

/** An error that the user can fix: its message is printed without a stack. */
export class StartError extends Error {
  /**
   * @param {string} message
   * @param {number} exitCode
   */
  constructor(message, exitCode = 2) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** @throws {StartError} for a Node.js that is too old */
export function requireNode() {
  if (Number.parseInt(process.versions.node) >= 26) return;
  throw new StartError(
    `expected Node.js 26 or newer, got ${process.versions.node}\n` +
      'what to do: Install a current Node.js from https://nodejs.org.',
  );
}

/** Some distributions build Node.js without it. @throws {StartError} */
export function requireTypeStripping() {
  if (process.features.typescript) return;
  throw new StartError(
    `${process.execPath} cannot run TypeScript files, which a clone of swarm-drill needs\n` +
      'what to do: Remove --no-strip-types from NODE_OPTIONS, or install Node.js from https://nodejs.org.',
  );
}
