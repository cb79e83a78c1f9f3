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

/** Some distributions build Node.js without it. @throws {StartError} */
export function requireTypeStripping() {
  if (process.features.typescript) return;
  throw new StartError(
    `${process.execPath} cannot run TypeScript files, which a clone of swarm-drill needs\n` +
      'what to do: Remove --no-strip-types from NODE_OPTIONS, or install Node.js from https://nodejs.org.',
  );
}
