// For files of tests that share their modules. None may pass because an earlier one has made a name known, or has set a variable.
import { vi } from 'vitest';
import { importAtOnce } from '../../src/loader/at-once.mjs';
import { forgetKnown } from '../../src/support/redaction/names.ts';

// Node.js 20 asks another thread about each `import`: that way, the library takes more than twice as long to load.
await importAtOnce(import.meta.url, '../../dist/index.js');

forgetKnown();
vi.unstubAllEnvs();
