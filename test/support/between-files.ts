// For files of tests that share their modules. None may pass because an earlier one has made a name known, or has set a variable.
import { vi } from 'vitest';
import { forgetKnown } from '../../src/support/redaction/names.ts';

forgetKnown();
vi.unstubAllEnvs();
