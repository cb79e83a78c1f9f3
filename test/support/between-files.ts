// For files of tests that share their modules. None may pass because an earlier one has made a name known, or has set a variable.
import { createRequire } from 'node:module';
import { vi } from 'vitest';
import { forgetKnown } from '../../src/support/redaction/names.ts';

// Node.js 20 asks another thread about each `import`: that way, the library takes more than twice as long to load.
createRequire(import.meta.url)('../../dist/index.js');

forgetKnown();
vi.unstubAllEnvs();
