#!/usr/bin/env node
// The command `swarm-drill`. A clone that is linked with `npm link` runs its sources.
import { existsSync } from 'node:fs';

await import(`../${existsSync(new URL('../src', import.meta.url)) ? 'src' : 'dist'}/cli/start.mjs`);
