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

/** These are the first versions in which `require` loads a module. @throws {StartError} for an older one */
export function requireNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)) return;
  throw new StartError(
    `expected Node.js 20 (from 20.19), or Node.js 22.12 or newer, got ${process.versions.node}\n` +
      'what to do: Install a current Node.js. Debian 13 and Alpine have one as the package `nodejs`; https://nodejs.org has it for other systems.',
  );
}
