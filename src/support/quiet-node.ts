// Old releases of Node.js warn that the cryptography of age (before 20.19.3) and `require` of an ES module (22.12) are experimental.
// Users can do nothing about either.

/** For the processes of this program: every other warning is printed as before. */
export function hideExperimentalWarnings(): void {
  const printers = process.listeners('warning');
  process.removeAllListeners('warning').on('warning', (warning) => {
    if (warning.name === 'ExperimentalWarning' && /Web Crypto API|using require\(\)/.test(warning.message))
      return;
    for (const print of printers) print(warning);
  });
}
