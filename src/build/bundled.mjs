// The libraries that are part of dist/. A project installs only those whose types the declarations name.

/** As the sources import them. */
export const BUNDLED = [
  // They depend on packages with scripts for their installation, of which npm warns.
  'dockerode',
  'testcontainers',
  'testcontainers/build/container-runtime/index.js',
  // Each has dozens of files, and most commands load them. Node.js 20 keeps no compiled code between starts.
  'zod',
  'execa',
  'yaml',
  'tar-stream',
  'age-encryption',
  '@bufbuild/protobuf/wire',
];

/** A file of src/loader/ that only imports parts of core-js, which has such a script, too. */
export const NEWER_GLOBALS = 'newer-globals.mjs';

/** Returns the path in dist/, without an ending. @param {string} name */
export const bundleOf = (name) => `libraries/${name.replaceAll(/^@|\.m?js$/g, '').replaceAll(/\W+/g, '-')}`;
